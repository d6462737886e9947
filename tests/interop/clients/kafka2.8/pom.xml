<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>sealane</groupId>
  <artifactId>kafka2.8</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <!-- The first Apache Kafka with topic IDs, and the ZooKeeper that it needs. -->
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>2.8.2</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>1.7.36</version></dependency>
  </dependencies>
</project>
