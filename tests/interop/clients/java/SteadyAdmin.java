// Admin clients that stay connected; tests/interop/test_pair_admin.py has the contract.

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

public class SteadyAdmin {
    private static KafkaFuture<?> call(Admin admin, String api, String topic, int broker) {
        var partition = new TopicPartition(topic, 0);
        var setting = new AlterConfigOp(new ConfigEntry("retention.ms", "86400000"), AlterConfigOp.OpType.SET);
        var pattern = new ResourcePatternFilter(ResourceType.TOPIC, topic, PatternType.LITERAL);
        var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        var replicas = Optional.of(new NewPartitionReassignment(List.of(broker)));
        return switch (api) {
            case "create" -> admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all();
            case "grow" -> admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all();
            case "configure" ->
                admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(setting))).all();
            case "elect" -> admin.electLeaders(ElectionType.PREFERRED, Set.of(partition)).partitions();
            case "reassign" -> admin.alterPartitionReassignments(Map.of(partition, replicas)).all();
            case "list-reassignments" -> admin.listPartitionReassignments().reassignments();
            case "delete-acls" -> admin.deleteAcls(List.of(new AclBindingFilter(pattern, AccessControlEntryFilter.ANY))).all();
            case "set-user" -> admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(topic, scram, "example"))).all();
            case "delete" -> admin.deleteTopics(List.of(topic)).all();
            default -> throw new IllegalArgumentException(api);
        };
    }

    public static void main(String[] arguments) throws InterruptedException {
        var clients = new HashMap<String, Admin>();
        for (var input = new Scanner(System.in); input.hasNext(); ) {
            String api = input.next();
            try {
                call(clients.computeIfAbsent(api, key -> Admin.create(Steady.clientSettings())), api, input.next(), input.nextInt()).get();
                System.out.println("ok");
            } catch (ExecutionException error) {
                System.out.println("failed " + error.getCause());
            }
        }
    }
}
