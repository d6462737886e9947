// Admin clients that stay connected; tests/interop/test_pair_admin.py has the contract.
package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

type adminCall func(api, topic string, broker int32) error

var retention = "86400000"

func franzAdmin() adminCall {
	client := kadm.NewClient(must(kgo.NewClient(steadyFranzOptions()...)))
	return func(api, topic string, broker int32) error {
		partition := kadm.TopicsSet{topic: {0: {}}}
		switch api {
		case "create":
			_, err := client.CreateTopic(forever, 1, 1, nil, topic)
			return err
		case "grow":
			results, err := client.UpdatePartitions(forever, 2, topic)
			return cmp.Or(err, results.Error())
		case "configure":
			results, err := client.AlterTopicConfigs(forever, []kadm.AlterConfig{{Name: "retention.ms", Value: &retention}}, topic)
			if err != nil {
				return err
			}
			return results[0].Err
		case "elect":
			results, err := client.ElectLeaders(forever, kadm.ElectPreferredReplica, partition)
			if errors.Is(results[topic][0].Err, kerr.ElectionNotNeeded) {
				return nil
			}
			return cmp.Or(err, results[topic][0].Err)
		case "reassign":
			results, err := client.AlterPartitionAssignments(forever, kadm.AlterPartitionAssignmentsReq{topic: {0: {broker}}})
			return cmp.Or(err, results.Error())
		case "list-reassignments":
			_, err := client.ListPartitionReassignments(forever, partition)
			return err
		case "delete-acls":
			filter := kadm.NewACLs().Topics(topic).ResourcePatternType(kadm.ACLPatternLiteral).Allow().AllowHosts().Operations()
			results, err := client.DeleteACLs(forever, filter)
			if err != nil {
				return err
			}
			return results[0].Err
		case "set-user":
			user := kadm.UpsertSCRAM{User: topic, Mechanism: kadm.ScramSha512, Iterations: 4096, Password: "example"}
			results, err := client.AlterUserSCRAMs(forever, nil, []kadm.UpsertSCRAM{user})
			return cmp.Or(err, results.Error())
		}
		_, err := client.DeleteTopic(forever, topic)
		return err
	}
}

func saramaAdmin() adminCall {
	config := ibm{}.config()
	if os.Getenv("REFRESHES_METADATA") != "" {
		config.Metadata.RefreshFrequency = 10 * time.Second
	}
	client := must(sarama.NewClusterAdmin(seeds, config))
	return func(api, topic string, broker int32) (err error) {
		switch api {
		case "create":
			err = client.CreateTopic(topic, &sarama.TopicDetail{NumPartitions: 1, ReplicationFactor: 1}, false)
		case "grow":
			err = client.CreatePartitions(topic, 2, nil, false)
		case "configure":
			settings := map[string]sarama.IncrementalAlterConfigsEntry{"retention.ms": {Value: &retention}}
			err = client.IncrementalAlterConfig(sarama.TopicResource, topic, settings, false)
		case "elect":
			_, err = client.ElectLeaders(sarama.PreferredElection, map[string][]int32{topic: {0}})
		case "reassign":
			err = client.AlterPartitionReassignments(topic, [][]int32{{broker}})
		case "list-reassignments":
			_, err = client.ListPartitionReassignments(topic, []int32{0})
		case "delete-acls":
			_, err = client.DeleteACL(sarama.AclFilter{
				ResourceType: sarama.AclResourceTopic, ResourceName: &topic, ResourcePatternTypeFilter: sarama.AclPatternLiteral,
				Operation: sarama.AclOperationAny, PermissionType: sarama.AclPermissionAny,
			}, false)
		case "set-user":
			var results []*sarama.AlterUserScramCredentialsResult
			results, err = client.UpsertUserScramCredentials([]sarama.AlterUserScramCredentialsUpsert{{
				Name: topic, Mechanism: sarama.SCRAM_MECHANISM_SHA_512, Iterations: 4096, Salt: []byte(topic), Password: []byte("example"),
			}})
			if err == nil && results[0].ErrorCode != sarama.ErrNoError {
				err = results[0].ErrorCode
			}
		case "delete":
			err = client.DeleteTopic(topic)
		}
		return err
	}
}

func administerSteadily(library string) {
	connect := map[string]func() adminCall{"franz": franzAdmin, "sarama": saramaAdmin}[library]
	clients := map[string]adminCall{}
	for {
		var api, topic string
		var broker int32
		must(fmt.Scan(&api, &topic, &broker))
		if clients[api] == nil {
			clients[api] = connect()
		}
		if err := clients[api](api, topic, broker); err != nil {
			fmt.Printf("failed %q\n", err.Error())
		} else {
			fmt.Println("ok")
		}
	}
}
