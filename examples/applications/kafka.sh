#!/bin/sh
# Two brokers of Kafka 3.9, the last line with ZooKeeper, and a client that creates and deletes topics. Needs Java 25 and Maven.
#   zabcheck run --app examples/applications/kafka.sh --cluster docker --faults kill,partition --time 90s
set -e
here=$(dirname "$0")
. "$here/jars.sh"
path=$(jars kafka-3.9.2 org.apache.kafka:kafka_2.13:3.9.2)
data=$(mktemp -d)
trap 'wait; rm -rf "$data"' EXIT
trap exit TERM INT
port=${KAFKA_PORT:-19092}
for id in 0 1; do
  cat >"$data/$id.properties" <<END
broker.id=$id
listeners=PLAINTEXT://127.0.0.1:$((port + id))
log.dirs=$data/$id
zookeeper.connect=$ZABCHECK_SERVERS/kafka
zookeeper.connection.timeout.ms=60000
controlled.shutdown.enable=false
log.cleaner.enable=false
log.index.size.max.bytes=4096
END
  $small_java -Xmx256m -cp "$path" kafka.Kafka "$data/$id.properties" &
done
$small_java -Xmx128m -cp "$path" "$here/KafkaTopics.java" "127.0.0.1:$port,127.0.0.1:$((port + 1))" &
wait
