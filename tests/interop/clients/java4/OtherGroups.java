import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;

/** Joins a share group and a Streams group, and prints the errors. The arguments are an address and a state directory. */
public class OtherGroups {
    public static void main(String[] arguments) throws Exception {
        var settings = new Properties();
        settings.put("bootstrap.servers", arguments[0]);
        settings.put("group.id", "jobs");
        var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        try {
            consumer.subscribe(List.of("t"));
            for (int i = 0; i < 60; i++) consumer.poll(Duration.ofSeconds(1));
        } catch (RuntimeException error) {
            System.out.println(error);
        }
        settings.put("application.id", "counts");
        settings.put("group.protocol", "streams");
        settings.put("state.dir", arguments[1]);
        var builder = new StreamsBuilder();
        builder.stream("t");
        var streams = new KafkaStreams(builder.build(), settings);
        var failure = new CompletableFuture<Throwable>();
        streams.setUncaughtExceptionHandler(error -> {
            failure.complete(error);
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        streams.start();
        System.out.println(failure.completeOnTimeout(null, 60, TimeUnit.SECONDS).get());
        Runtime.getRuntime().halt(0);
    }
}
