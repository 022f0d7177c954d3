#!/bin/sh
# Sends numbers with the acks of its argument, and notes each one that Kafka has acknowledged.
for number in $(seq 100000); do
  echo "$number" | kcat -P -b "127.0.0.1:1909$((number % 3 + 1))" -t numbers -X acks="$1" -X message.timeout.ms=1000 &&
    echo "$number" >>"$ZABCHECK_DATA/acknowledged"
  sleep 0.05
done
