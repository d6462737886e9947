// Kafka Streams with exactly_once_v2 that runs until it is killed; tests/interop/support/applications.py has the
// contract. It counts the records of FEED by their last digit, and reports each committed count as read.

import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

public class SteadyStreams {
    private static final String ID = System.getenv("TOPIC") + "-" + System.getenv("NAME");
    private static final String COUNTS = ID + "-counts";

    private static void count() {
        Properties settings = Steady.clientSettings();
        settings.put("application.id", ID);
        settings.put("state.dir", ID);
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("statestore.cache.max.bytes", "0");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        var builder = new StreamsBuilder();
        builder.<String, String>stream(System.getenv("FEED"))
            .groupBy((key, value) -> value.substring(value.length() - 1))
            .count(Materialized.as(Stores.inMemoryKeyValueStore("digits")))
            .toStream()
            .mapValues((digit, count) -> digit + " " + count)
            .to(COUNTS);
        var streams = new KafkaStreams(builder.build(), settings);
        streams.setStateListener((state, before) -> {
            if (before == KafkaStreams.State.RUNNING) System.out.println("streams error " + state);
        });
        streams.setUncaughtExceptionHandler(error -> {
            System.out.println("streams fatal " + error + ", caused by " + error.getCause());
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        streams.start();
    }

    public static void main(String[] roles) {
        count();
        Properties settings = Steady.clientSettings();
        settings.put("isolation.level", "read_committed");
        settings.put("auto.offset.reset", "earliest");
        var reader = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        reader.assign(reader.partitionsFor(COUNTS).stream().map(one -> new TopicPartition(COUNTS, one.partition())).toList());
        while (true) {
            for (var record : reader.poll(Duration.ofSeconds(1))) System.out.println("streams read " + record.partition() + " " + record.offset());
        }
    }
}
