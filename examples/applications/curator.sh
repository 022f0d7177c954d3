#!/bin/sh
# Four Curator clients that use its recipes. Needs Java 25 and Maven.
#   zabcheck run --app examples/applications/curator.sh --faults kill,partition
set -e
here=$(dirname "$0")
. "$here/jars.sh"
path=$(jars curator-5.9.0 org.apache.curator:curator-recipes:5.9.0)
exec $small_java -Xmx128m -cp "$path" "$here/CuratorRecipes.java" "$ZABCHECK_SERVERS" "$@"
