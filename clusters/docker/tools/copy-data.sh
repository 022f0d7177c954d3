# shellcheck shell=sh
# Copies a running server's data as a crash would leave it. See failpoints/crash-states.ts.
#
#     sh copy-data.sh TIME ACKNOWLEDGED PLACE
#
# Each version of a file is stored once. TIME.state has the arguments in its first line, and then the files.
set -e
mkdir -p /logs/crash-states
cd /logs/crash-states
# A power cut can give a file an old time with new contents. So a version also names the server's start.
started=$(sed 's/.*) //' "/proc/$PPID/stat" | cut -d' ' -f20)
list() { find /data*/version-2 -type f -printf "$started.%T@-%s-%f %p\n"; }

files=$(list)
# A file's time advances in ticks. After this wait, any write changes it.
sleep 0.01
echo "$files" | while read -r version path; do
  [ -e "$version" ] || { cp "$path" part; mv part "$version"; }
done
# If another thread has written meanwhile, the disk may never have been in this state.
[ "$(list)" = "$files" ]
printf '%s\n%s\n' "$*" "$files" >part
mv part "$1.state"
