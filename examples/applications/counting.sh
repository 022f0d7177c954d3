#!/bin/sh
# Eight sessions of Apache's Java client that count. Needs Java 17, and Maven or CLIENT_JARS. This runs it in a container:
#   zabcheck reproduce session-returns
set -e
here=$(dirname "$0")
. "$here/jars.sh"
path=${CLIENT_JARS:-$(jars zookeeper-3.9.6 org.apache.zookeeper:zookeeper:3.9.6)}
exec $small_java -Xmx64m -cp "$path" "$here/CountingClients.java" "$ZABCHECK_SERVERS"
