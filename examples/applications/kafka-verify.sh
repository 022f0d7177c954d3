#!/bin/sh
# Fails if an acknowledged number cannot be read.
cd "$ZABCHECK_DATA" && sort acknowledged >expected && sleep 5 || exit
kcat -C -b 127.0.0.1:19091 -t numbers -e -q | sort >found
lost=$(comm -23 expected found | wc -l)
echo "$lost of $(wc -l <expected) acknowledged messages are lost"
[ "$lost" -eq 0 ]
