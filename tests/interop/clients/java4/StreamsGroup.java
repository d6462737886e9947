import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;

/** Joins a Streams group, and prints the error. The arguments are an address and a state directory. */
public class StreamsGroup {
    public static void main(String[] arguments) throws Exception {
        var settings = new Properties();
        settings.put("bootstrap.servers", arguments[0]);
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
