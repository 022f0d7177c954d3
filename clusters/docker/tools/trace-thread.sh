# shellcheck shell=sh
# Uses strace to make the system calls of one thread of a ZooKeeper server fail or take longer. Runs in the server's
# process-id namespace, where the server is process 1, and dies with it.
#
#     sh trace-thread.sh THREAD CALLS INJECTION...    such as: SyncThread fdatasync inject=fdatasync:error=EIO
#
# Prints `traced` when the thread is traced, and `waiting` while there is nothing to trace.
#
# Only that thread is traced, so that nothing else becomes slower. With CALLS `all`, it is traced once. Otherwise it is the
# thread that logs. A server that loses its disk goes back to the election in the same process and logs with another thread
# of the same name: that one is traced next.
name=$1
calls=$2
shift 2
# The list of calls proves that a fault of the disk has hit something.
list=/logs/.injected-calls
[ "$calls" != all ] || list=/dev/null
for injection; do
  shift
  set -- "$@" -e "$injection"
done

# Finds the newest thread with that name, and the open log files: the thread's writes to sockets and standard output must not
# fail. Thread names are truncated to 15 characters, and may have a suffix: SyncThread:1, Sender-/10.0.0.2.
thread() { grep -lx "$(printf %.15s "$name")\([:-].*\)\?" /proc/1/task/*/comm 2>/dev/null | cut -d/ -f5 | sort -n | tail -n 1; }
logs() { ls -l /proc/1/fd 2>/dev/null | sed -n 's/.* -> \(.*\/version-2\/log\.[0-9a-f]*\)$/\1/p'; }
untraced() { grep -q '^TracerPid:[^0-9]*0$' $1 2>/dev/null; }

say() {
  [ "$said" = "$1" ] || echo "$1"
  said=$1
}

# The server does not reap the children that it inherits, so no process may be left behind.
child=
trap 'kill $child 2>/dev/null; wait; exit 0' TERM

while :; do
  thread=$(thread)
  paths=
  whom="-p $thread"
  status="/proc/1/task/$thread/status"
  case $calls in
    write | *,write)
      # A log that is not open yet has no name to filter by; the next check will find it.
      for log in $(logs); do paths="$paths -P $log"; done
      [ -n "$paths" ] || thread=
      ;;
    *fdatasync*)
      # A server that is being synchronized has no such thread yet, and the next one logs as soon as it exists. So all
      # threads are traced, including those that they start. Only the log is synced in this way.
      [ -n "$thread" ] || whom="-f -p 1" status="/proc/1/task/*/status"
      thread=${thread:-1}
      ;;
  esac
  if [ -n "$thread" ]; then
    # Word splitting is intended. The names of ZooKeeper's logs contain no spaces.
    # shellcheck disable=SC2086
    strace -qq -A -o $list -s 0 -e signal=none -e "trace=$calls" $paths "$@" $whom &
    child=$!
    while untraced "$status" && kill -0 $child 2>/dev/null; do sleep 0.01; done
    untraced "$status" || say traced
    wait $child
    child=
    [ "$calls" != all ] || exec sleep infinity
  else
    say waiting
  fi
  sleep 0.02
done
