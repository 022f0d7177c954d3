#!/bin/sh
# Succeeds if the node's PostgreSQL accepts a write.
exec psql -h 127.0.0.1 -p "1543$ZABCHECK_NUMBER" -U postgres -c 'create table if not exists probes (); insert into probes default values'
