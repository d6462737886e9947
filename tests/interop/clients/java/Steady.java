// Applications that run until they are killed; tests/interop/support/applications.py has the contract.

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Steady {
    private static final Map<String, String> ENV = System.getenv();
    private final String role;
    private final String name;
    private final Properties settings = new Properties();

    private Steady(String role) {
        this.role = role;
        name = ENV.get("NAME") + "-" + role;
        settings.putAll(clientSettings());
    }

    static Properties clientSettings() {
        var settings = new Properties();
        settings.put("bootstrap.servers", ENV.get("BOOTSTRAP"));
        try {
            settings.load(new StringReader(ENV.getOrDefault("JAVA_SETTINGS", "")));
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
        return settings;
    }

    private void say(String event) {
        System.out.println(role + " " + event);
    }

    private void produce(boolean transactional) throws InterruptedException {
        if (transactional) settings.put("transactional.id", name);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        if (transactional) producer.initTransactions();
        for (int i = 0; ; i++) {
            if (transactional) producer.beginTransaction();
            try {
                producer.send(new ProducerRecord<>(ENV.get("TOPIC"), name + " " + i)).get();
                if (transactional) endTransaction(producer::commitTransaction);
                say("ok " + i);
            } catch (ExecutionException | KafkaException error) {
                say("failed " + i + " " + error);
                if (transactional) endTransaction(producer::abortTransaction);
            }
            Thread.sleep(100);
        }
    }

    // After a timeout the outcome is unknown, and the client allows only the same call again.
    private void endTransaction(Runnable end) {
        while (true) {
            try {
                end.run();
                return;
            } catch (TimeoutException error) {
                say("error " + error);
            }
        }
    }

    private void consume(boolean consumerProtocol) {
        settings.put("group.id", name);
        settings.put("auto.offset.reset", "earliest");
        if (consumerProtocol) settings.put("group.protocol", "consumer");
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(ENV.get("FEED")));
        while (true) {
            for (var record : consumer.poll(Duration.ofSeconds(1))) say("read " + record.partition() + " " + record.offset());
        }
    }

    private void run() {
        try {
            if (role.startsWith("consumer")) consume(role.equals("consumer-848"));
            else produce(role.equals("transactions"));
        } catch (InterruptedException | RuntimeException error) {
            say("fatal " + error + ", caused by " + error.getCause());
        }
    }

    public static void main(String[] roles) {
        for (String role : roles) new Thread(new Steady(role)::run).start();
    }
}
