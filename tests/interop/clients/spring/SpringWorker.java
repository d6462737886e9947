import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ShareKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultShareConsumerFactory;
import org.springframework.kafka.listener.ContainerProperties.ShareAckMode;
import org.springframework.kafka.support.ShareAcknowledgment;

/**
 * Three members of the share group "workers" in one listener container. The argument is an address. It prints
 * "got JOB DELIVERY" for each delivery from the topic "jobs", and treats the job as the start of its name says.
 */
@EnableKafka
public class SpringWorker {
    private static String address;

    public static void main(String[] arguments) throws InterruptedException {
        address = arguments[0];
        new AnnotationConfigApplicationContext(SpringWorker.class).registerShutdownHook();
        Thread.currentThread().join();
    }

    @Bean
    ShareKafkaListenerContainerFactory<String, String> containers() {
        var factory = new ShareKafkaListenerContainerFactory<String, String>(new DefaultShareConsumerFactory<>(
            Map.<String, Object>of("bootstrap.servers", address), StringDeserializer::new, StringDeserializer::new));
        factory.getContainerProperties().setShareAckMode(ShareAckMode.MANUAL);
        factory.setConcurrency(3);
        return factory;
    }

    @KafkaListener(topics = "jobs", groupId = "workers", containerFactory = "containers")
    void work(ConsumerRecord<String, String> job, ShareAcknowledgment outcome) {
        short delivery = job.deliveryCount().orElseThrow();
        System.out.println("got " + job.value() + " " + delivery);
        String kind = job.value().split("-")[0];
        if (kind.equals("throws")) throw new IllegalArgumentException(job.value());
        if (kind.equals("rejected")) {
            outcome.reject();
        } else if (kind.equals("hopeless") || (kind.equals("retried") && delivery == 1)) {
            outcome.release();
        } else {
            outcome.acknowledge();
        }
    }
}
