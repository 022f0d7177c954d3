#!/bin/sh
# Three stock servers to practise on, which accept only TLS with a client's certificate. Needs Java 25, Maven and openssl.
# They listen on localhost:22281 to 22283 until this script is ended; an argument replaces the first port.
# Their files are in ./tls, and tls/credentials.json is for `zabcheck run --credentials`.
set -e
. "$(dirname "$0")/jars.sh"
path=$(jars zookeeper-server-3.9.6 org.apache.zookeeper:zookeeper:3.9.6 io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.10.5)
first=${1:-22281}
mkdir -p tls
cd tls
for name in server client; do
  openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj "/CN=$name" -addext subjectAltName=DNS:localhost,IP:127.0.0.1 \
    -keyout $name.key -out $name.pem 2>/dev/null
done
cat server.key server.pem >keystore.pem
echo "{\"tls\": {\"ca\": \"$PWD/server.pem\", \"cert\": \"$PWD/client.pem\", \"key\": \"$PWD/client.key\"}}" >credentials.json

servers=
trap 'kill $servers 2>/dev/null; wait' EXIT
trap exit INT TERM HUP
for id in 1 2 3; do
  mkdir -p zk$id
  echo $id >zk$id/myid
  cat >zk$id/zoo.cfg <<END
tickTime=2000
initLimit=10
syncLimit=5
dataDir=$PWD/zk$id
admin.enableServer=false
secureClientPortAddress=127.0.0.1
secureClientPort=$((first + id - 1))
serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
ssl.keyStore.location=$PWD/keystore.pem
ssl.trustStore.location=$PWD/client.pem
server.1=127.0.0.1:$((first + 10)):$((first + 20))
server.2=127.0.0.1:$((first + 11)):$((first + 21))
server.3=127.0.0.1:$((first + 12)):$((first + 22))
END
  $small_java -Xmx128m -cp "$path" org.apache.zookeeper.server.quorum.QuorumPeerMain zk$id/zoo.cfg >zk$id/zookeeper.log 2>&1 &
  servers="$servers $!"
done

serves() {
  echo srvr | openssl s_client -quiet -connect "127.0.0.1:$1" -cert client.pem -key client.key 2>/dev/null | grep -q '^Mode:'
}
waited=0
until serves "$first" && serves $((first + 1)) && serves $((first + 2)); do
  waited=$((waited + 1))
  [ $waited -le 120 ] || { echo "the servers did not start: see tls/zk1/zookeeper.log" >&2 && exit 1; }
  sleep 1
done
echo "localhost:$first,localhost:$((first + 1)),localhost:$((first + 2))"
wait
