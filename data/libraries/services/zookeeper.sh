#!/bin/sh
# Install: debian zookeeper default-jre-headless
jars=/usr/share/java
exec java -Xmx256m -XX:-UsePerfData -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
  -Dzookeeper.admin.enableServer=false \
  -cp "$jars/zookeeper.jar:$jars/zookeeper-jute.jar:$jars/slf4j-api.jar:$jars/slf4j-nop.jar:$jars/netty-all.jar:$jars/commons-cli.jar:$jars/commons-io.jar:$jars/commons-lang.jar:$jars/metrics-core.jar:$jars/snappy-java.jar" \
  org.apache.zookeeper.server.ZooKeeperServerMain 2181 /tmp/lockstep-zookeeper 1000
