# zabcheck has the Engine build this once. Nothing in it depends on the architecture.
ARG BASE=debian:bookworm-slim

# The base of servers that have no official image. Like that image, it has no tools, and Java 17:
# it must run releases back to 3.4, which are far older than Java 25.
FROM ${BASE} AS java
RUN mkdir -p /usr/share/man/man1 \
 && apt-get update \
 && apt-get install -y --no-install-recommends openjdk-17-jre-headless \
 && apt-get clean && rm -rf /var/lib/apt/lists/*

# Everything that faults, tunnels and downloads need. The files in /opt/zabcheck are copied into the servers' containers.
FROM java AS tools
RUN apt-get update \
 && apt-get install -y --no-install-recommends \
    ca-certificates e2fsprogs iproute2 iptables libfaketime maven mount nodejs procps strace \
 && cd /tmp && apt-get download libbyteman-java && dpkg --extract libbyteman-java_*.deb byteman \
 && mkdir /opt/zabcheck \
 && cp byteman/usr/share/java/byteman.jar /usr/lib/*/faketime/libfaketimeMT.so.1 /opt/zabcheck \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /tmp/*
