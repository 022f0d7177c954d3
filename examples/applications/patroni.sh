#!/bin/sh
# One node of Patroni, with its PostgreSQL. See docs/guides/system.md.
cd "$ZABCHECK_DATA" || exit
cat >"$ZABCHECK_NODE.yml" <<END
scope: demo
name: $ZABCHECK_NODE
zookeeper: { hosts: "$ZABCHECK_SERVERS" }
restapi: { listen: "127.0.0.1:1800$ZABCHECK_NUMBER" }
bootstrap:
  dcs: { ttl: 20, loop_wait: 2, retry_timeout: 3, postgresql: { use_pg_rewind: true } }
  initdb: [{ auth: trust }]
postgresql:
  listen: 127.0.0.1:1543$ZABCHECK_NUMBER
  data_dir: $ZABCHECK_DATA/$ZABCHECK_NODE
  bin_dir: $(pg_config --bindir)
  pgpass: $ZABCHECK_DATA/$ZABCHECK_NODE.pgpass
  authentication: { superuser: { username: postgres }, replication: { username: replicator } }
  parameters: { unix_socket_directories: "" }
END
exec patroni "$ZABCHECK_NODE.yml"
