#!/bin/sh
# One broker of Kafka 3.9, as a node. Needs Java 25, Maven and kcat. With acks=1, it loses messages:
#   zabcheck run --node k1,k2,k3=./kafka-broker.sh --app './kafka-load.sh 1' --verify ./kafka-verify.sh
. "$(dirname "$0")/jars.sh"
path=$(jars kafka-3.9.2 org.apache.kafka:kafka_2.13:3.9.2) || exit
cat >"$ZABCHECK_DATA/$ZABCHECK_NODE.properties" <<END
broker.id=$ZABCHECK_NUMBER
listeners=PLAINTEXT://127.0.0.1:1909$ZABCHECK_NUMBER
log.dirs=$ZABCHECK_DATA/$ZABCHECK_NODE
zookeeper.connect=$ZABCHECK_SERVERS
zookeeper.session.timeout.ms=6000
zookeeper.connection.timeout.ms=60000
num.partitions=3
default.replication.factor=3
min.insync.replicas=2
replica.lag.time.max.ms=5000
leader.imbalance.check.interval.seconds=2
controlled.shutdown.enable=false
log.cleaner.enable=false
END
# A broker exits if its old session still lives. A supervisor would start it again.
until $small_java -Xmx256m -cp "$path" kafka.Kafka "$ZABCHECK_DATA/$ZABCHECK_NODE.properties"; do sleep 1; done
