import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A member of the share group "workers". The arguments are an address and a topic. It prints "got JOB" for each delivery,
 * and "confirmed JOB" when the broker has confirmed its acknowledgement. It runs until it is killed.
 */
public class ShareWorker {
    public static void main(String[] arguments) throws Exception {
        var settings = new Properties();
        settings.put("bootstrap.servers", arguments[0]);
        settings.put("group.id", "workers");
        settings.put("share.acknowledgement.mode", "explicit");
        settings.put("max.poll.records", "50");
        var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(arguments[1]));
        while (true) {
            var jobs = consumer.poll(Duration.ofSeconds(1));
            for (var job : jobs) {
                System.out.println("got " + job.value());
                consumer.acknowledge(job, AcknowledgeType.ACCEPT);
            }
            var confirmed = new ArrayList<Integer>();
            consumer.commitSync(Duration.ofSeconds(20)).forEach((partition, error) -> {
                if (error.equals(Optional.empty())) confirmed.add(partition.partition());
            });
            for (var job : jobs) {
                if (confirmed.contains(job.partition())) System.out.println("confirmed " + job.value());
            }
        }
    }
}
