import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Arguments: BOOTSTRAP TOPIC PARTITIONS. For each line of the input, a new idempotent producer sends each word as one batch to each
 * partition. It prints "retrying" once it has retried as many records as it has, and "delivered" when all are acknowledged.
 */
public class NewProducers {
    public static void main(String[] arguments) throws Exception {
        Map<String, Object> settings = Map.of(
            "bootstrap.servers", arguments[0], "enable.idempotence", true, "batch.size", 0, "retry.backoff.ms", 5, "retry.backoff.max.ms", 5);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                List<Future<RecordMetadata>> deliveries = new ArrayList<>();
                for (String value : line.split(" ")) {
                    for (int partition = 0; partition < Integer.parseInt(arguments[2]); partition++) {
                        deliveries.add(producer.send(new ProducerRecord<>(arguments[1], partition, null, value)));
                    }
                }
                while (retries(producer) < deliveries.size() && !deliveries.get(0).isDone()) Thread.sleep(5);
                System.out.println(deliveries.get(0).isDone() ? "done too early" : "retrying");
                for (Future<RecordMetadata> delivery : deliveries) delivery.get();
            }
            System.out.println("delivered");
        }
    }

    private static double retries(KafkaProducer<?, ?> producer) {
        return producer.metrics().values().stream()
            .filter(metric -> metric.metricName().name().equals("record-retry-total"))
            .mapToDouble(metric -> (double) metric.metricValue()).max().orElse(0);
    }
}
