# shellcheck shell=sh
# Sourced by the other scripts. `jars NAME ARTIFACT...` prints a class path with these artifacts, which Maven fetches once.
jars() {
  folder="${XDG_CACHE_HOME:-$HOME/.cache}/zabcheck/application-$1"
  shift
  if [ ! -d "$folder/lib" ]; then
    # Several nodes may get here at the same time.
    mkdir -p "$folder" && partial=$(mktemp -d "$folder/partial-XXXXXX") || return 1
    {
      echo '<project><modelVersion>4.0.0</modelVersion><groupId>a</groupId><artifactId>a</artifactId><version>1</version><dependencies>'
      for artifact in "$@"; do
        echo "$artifact" | sed -E 's|(.*):(.*):(.*)|<dependency><groupId>\1</groupId><artifactId>\2</artifactId><version>\3</version></dependency>|'
      done
      echo '</dependencies></project>'
    } >"$partial/pom.xml"
    mvn -q -B -f "$partial/pom.xml" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$partial/lib" >&2 || return 1
    [ -d "$folder/lib" ] || mv "$partial/lib" "$folder/lib"
    rm -r "$partial"
  fi
  echo "$folder/lib/*"
}

# shellcheck disable=SC2034 # The other scripts use it.
small_java="java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
