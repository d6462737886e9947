// Runs many MirrorMakers and Connect workers in one JVM, because a JVM's start costs more than a
// MirrorMaker's. It also fills and describes clusters, with Kafka's own clients.
// POST /COMMAND with one argument in each line of the body; the response is JSON.

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.internals.Exit;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.cli.ConnectDistributed;
import org.apache.kafka.connect.mirror.MirrorMaker;
import org.apache.kafka.connect.runtime.SourceConnectorConfig;
import org.apache.kafka.connect.runtime.distributed.Crypto;
import org.apache.kafka.connect.runtime.distributed.DistributedConfig;

public class MirrorMakers {
    static final ObjectMapper JSON = new ObjectMapper();
    static final long TIMESTAMP = System.currentTimeMillis();
    static final Map<String, Runnable> stops = new ConcurrentHashMap<>();
    static final Map<String, Clients> clients = new ConcurrentHashMap<>();

    static class Clients {
        final String bootstrap;
        final Admin admin;
        final KafkaConsumer<String, String> consumer;

        Clients(String bootstrap) {
            this.bootstrap = bootstrap;
            admin = Admin.create(Map.<String, Object>of("bootstrap.servers", bootstrap));
            consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", bootstrap, "isolation.level", "read_committed",
                                       "fetch.max.wait.ms", 10, "allow.auto.create.topics", false),
                new StringDeserializer(), new StringDeserializer());
        }

        // Each word of `line` after the name and the partition count is a setting.
        void create(List<String> lines) throws Exception {
            List<NewTopic> topics = new ArrayList<>();
            for (String line : lines) {
                String[] words = line.split(" ");
                Map<String, String> settings = new HashMap<>();
                for (int i = 2; i < words.length; ++i) settings.put(words[i].split("=")[0], words[i].split("=")[1]);
                topics.add(new NewTopic(words[0], Integer.parseInt(words[1]), (short) 1).configs(settings));
            }
            admin.createTopics(topics).all().get();
        }

        // An empty value removes the setting.
        void alter(String topic, String name, String value) throws Exception {
            var operation = value.isEmpty() ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET;
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic),
                List.of(new AlterConfigOp(new ConfigEntry(name, value), operation)))).all().get();
        }

        // Writes a record with a header, and a tombstone, to every partition.
        void produce(String value, List<String> topics) throws Exception {
            try (var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", bootstrap, "buffer.memory", 1 << 20),
                                                    new StringSerializer(), new StringSerializer())) {
                List<java.util.concurrent.Future<RecordMetadata>> sent = new ArrayList<>();
                for (String topic : topics) {
                    for (var info : producer.partitionsFor(topic)) {
                        var record = new ProducerRecord<>(topic, info.partition(), TIMESTAMP, topic + info.partition(), value);
                        record.headers().add("from", topic.getBytes());
                        sent.add(producer.send(record));
                        sent.add(producer.send(new ProducerRecord<>(topic, info.partition(), TIMESTAMP + 1, "deleted", (String) null)));
                    }
                }
                for (var one : sent) one.get();
            }
        }

        // The topics that `skipped` does not match, and the topics of each group's offsets.
        synchronized Object describe(String skipped) throws Exception {
            List<String> names = admin.listTopics().names().get().stream().filter(name -> !name.matches(skipped)).toList();
            var settings = admin.describeConfigs(
                names.stream().map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name)).toList()).all().get();
            Map<TopicPartition, List<Object>> records = new HashMap<>();
            Map<String, Object> topics = new TreeMap<>();
            for (TopicDescription topic : admin.describeTopics(names).allTopicNames().get().values()) {
                List<Object> partitions = new ArrayList<>();
                for (var info : topic.partitions())
                    partitions.add(records.computeIfAbsent(new TopicPartition(topic.name(), info.partition()), key -> new ArrayList<>()));
                Map<String, String> values = new TreeMap<>();
                for (ConfigEntry entry : settings.get(new ConfigResource(ConfigResource.Type.TOPIC, topic.name())).entries())
                    values.put(entry.name(), entry.value());
                topics.put(topic.name(), Map.of("replicas", topic.partitions().get(0).replicas().size(),
                                                "settings", values, "partitions", partitions));
            }
            read(records);
            Map<String, Object> groups = new TreeMap<>();
            for (GroupListing group : admin.listGroups(ListGroupsOptions.forConsumerGroups()).all().get()) {
                Set<String> read = new TreeSet<>();
                admin.listConsumerGroupOffsets(group.groupId()).partitionsToOffsetAndMetadata().get()
                    .keySet().forEach(partition -> read.add(partition.topic()));
                if (!read.isEmpty()) groups.put(group.groupId(), read);
            }
            return Map.of("topics", topics, "groups", groups);
        }

        void read(Map<TopicPartition, List<Object>> records) {
            if (records.isEmpty()) return;
            consumer.assign(records.keySet());
            records.keySet().forEach(partition -> consumer.seek(partition, 0));
            var ends = consumer.endOffsets(records.keySet());
            long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                if (System.nanoTime() > deadline) throw new IllegalStateException("cannot read " + bootstrap);
                for (var record : consumer.poll(Duration.ofMillis(50))) {
                    List<String> headers = new ArrayList<>();
                    record.headers().forEach(header -> headers.add(header.key() + "=" + new String(header.value())));
                    records.get(new TopicPartition(record.topic(), record.partition()))
                        .add(Arrays.asList(record.key(), record.value(), headers, record.timestamp()));
                }
            }
            consumer.unsubscribe();
        }
    }

    // Every key that MirrorMaker, its worker and its clients define.
    static Set<String> definedKeys() throws Exception {
        List<ConfigDef> definitions = new ArrayList<>(List.of(
            AdminClientConfig.configDef(), ConsumerConfig.configDef(), ProducerConfig.configDef(), SourceConnectorConfig.configDef()));
        for (String connector : List.of("Source", "Checkpoint", "Heartbeat")) {
            var field = Class.forName("org.apache.kafka.connect.mirror.Mirror" + connector + "Config").getDeclaredField("CONNECTOR_CONFIG_DEF");
            field.setAccessible(true);
            definitions.add((ConfigDef) field.get(null));
        }
        var worker = DistributedConfig.class.getDeclaredMethod("config", Crypto.class);
        worker.setAccessible(true);
        definitions.add((ConfigDef) worker.invoke(null, Crypto.SYSTEM));
        Set<String> keys = new TreeSet<>();
        definitions.forEach(definition -> keys.addAll(definition.names()));
        return keys;
    }

    static Object run(String command, List<String> words) throws Exception {
        String first = words.get(0);
        List<String> rest = words.subList(1, words.size());
        switch (command) {
            case "keys" -> { return definedKeys(); }
            case "mirror-maker" -> {
                var started = new MirrorMaker(Utils.propsToStringMap(Utils.loadProps(first)));
                stops.put(first, () -> { started.stop(); started.awaitStop(); });
                started.start();
            }
            case "worker" -> stops.put(first, new ConnectDistributed().startConnect(Utils.propsToStringMap(Utils.loadProps(first)))::stop);
            case "stop" -> Optional.ofNullable(stops.remove(first)).ifPresent(Runnable::run);
            case "forget" -> Optional.ofNullable(clients.remove(first)).ifPresent(gone -> {
                gone.admin.close(Duration.ZERO);
                gone.consumer.close(CloseOptions.timeout(Duration.ZERO));
            });
            default -> { return runAt(clients.computeIfAbsent(first, Clients::new), command, rest); }
        }
        return true;
    }

    static Object runAt(Clients cluster, String command, List<String> words) throws Exception {
        switch (command) {
            case "describe" -> { return cluster.describe(words.get(0)); }
            case "create" -> cluster.create(words);
            case "alter" -> cluster.alter(words.get(0), words.get(1), words.get(2));
            case "widen" -> cluster.admin.createPartitions(Map.of(words.get(0), NewPartitions.increaseTo(Integer.parseInt(words.get(1))))).all().get();
            case "produce" -> cluster.produce(words.get(0), words.subList(1, words.size()));
            case "commit" -> cluster.admin.alterConsumerGroupOffsets(words.get(0),
                Map.of(new TopicPartition(words.get(1), 0), new OffsetAndMetadata(Long.parseLong(words.get(2))))).all().get();
            default -> throw new IllegalArgumentException(command);
        }
        return true;
    }

    public static void main(String[] arguments) throws Exception {
        // A worker that fails must not end the others.
        Exit.setExitProcedure((code, message) -> { throw new IllegalStateException("exit " + code + ": " + message); });
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0])), 0);
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/", exchange -> {
            int status = 200;
            Object result;
            try {
                String body = new String(exchange.getRequestBody().readAllBytes());
                result = run(exchange.getRequestURI().getPath().substring(1), List.of(body.split("\n", -1)));
            } catch (Exception error) {
                status = 500;
                result = error.toString();
            }
            byte[] response = JSON.writeValueAsBytes(result);
            exchange.sendResponseHeaders(status, response.length);
            exchange.getResponseBody().write(response);
            exchange.close();
        });
        server.start();
        System.out.println("listening");
    }
}
