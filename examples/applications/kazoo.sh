#!/bin/sh
# Three kazoo clients that share a lock. Needs Python and pip.
#   zabcheck run --app examples/applications/kazoo.sh --election /jobs/lock --guards /jobs/state
set -e
folder="${XDG_CACHE_HOME:-$HOME/.cache}/zabcheck/application-kazoo-2.11.0"
[ -d "$folder/kazoo" ] || python3 -m pip install --quiet --target "$folder" kazoo==2.11.0
PYTHONPATH=$folder exec python3 "$(dirname "$0")/kazoo_jobs.py" "$ZABCHECK_SERVERS" "$@"
