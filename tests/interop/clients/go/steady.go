// Applications that run until they are killed; tests/interop/support/applications.py has the contract.
package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

type application struct{ role, name string }

var (
	forever = context.Background()
	seeds   = strings.Split(broker, ",")
	feed    = os.Getenv("FEED")
	hurried = os.Getenv("SHORT_TIMEOUTS") != ""
)

const (
	shortDial    = 2 * time.Second
	shortRequest = 5 * time.Second
)

func steadyTLS() *tls.Config {
	if saslMechanism() == "" {
		return nil
	}
	return trustConfig()
}

func (a application) say(event string, details ...any) {
	fmt.Println(append([]any{a.role, event}, details...)...)
}

// produce calls `send` ten times a second. Its second result ends the application.
func (a application) produce(send func(value []byte) (failed, fatal error)) error {
	for i := 0; ; i++ {
		failed, fatal := send(fmt.Appendf(nil, "%s %d", a.name, i))
		if fatal != nil {
			return fatal
		}
		if failed != nil {
			a.say("failed", i, failed)
		} else {
			a.say("ok", i)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func steadyFranzOptions() []kgo.Opt {
	options := []kgo.Opt{kgo.SeedBrokers(seeds...), kgo.DefaultProduceTopic(topic)}
	if config := steadyTLS(); config != nil {
		auth := scram.Auth{User: os.Getenv("SASL_USER"), Pass: os.Getenv("SASL_PASSWORD")}
		options = append(options, kgo.DialTLSConfig(config), kgo.SASL(auth.AsSha512Mechanism()))
	}
	if hurried {
		options = append(options, kgo.DialTimeout(shortDial), kgo.RequestTimeoutOverhead(shortDial), kgo.ProduceRequestTimeout(shortRequest))
	}
	return options
}

func (a application) franz() error {
	options := steadyFranzOptions()
	switch a.role {
	case "transactions":
		options = append(options, kgo.TransactionalID(a.name))
	case "consumer":
		options = append(options, kgo.ConsumerGroup(a.name), kgo.ConsumeTopics(feed))
	}
	cl := must(kgo.NewClient(options...))
	send := func(value []byte) error { return cl.ProduceSync(forever, &kgo.Record{Value: value}).FirstErr() }
	switch a.role {
	case "producer":
		return a.produce(func(value []byte) (error, error) { return send(value), nil })
	case "transactions":
		return a.produce(func(value []byte) (error, error) {
			if err := cl.BeginTransaction(); err != nil {
				return nil, err
			}
			err := send(value)
			if err == nil {
				err = cl.EndTransaction(forever, kgo.TryCommit)
			}
			if err == nil {
				return nil, nil
			}
			return err, cl.EndTransaction(forever, kgo.TryAbort)
		})
	}
	for {
		fetches := cl.PollFetches(forever)
		fetches.EachError(func(_ string, _ int32, err error) { a.say("error", err) })
		fetches.EachRecord(func(r *kgo.Record) { a.say("read", r.Partition, r.Offset) })
	}
}

func (application) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (application) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (a application) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		a.say("read", message.Partition, message.Offset)
		session.MarkMessage(message, "")
	}
	return nil
}

func (a application) sarama() error {
	config := ibm{}.config()
	if hurried {
		config.Net.DialTimeout, config.Net.ReadTimeout, config.Net.WriteTimeout = shortDial, shortRequest, shortRequest
	}
	if a.role == "producer" {
		producer := must(sarama.NewSyncProducer(seeds, config))
		return a.produce(func(value []byte) (error, error) {
			_, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: topic, Value: sarama.ByteEncoder(value)})
			return err, nil
		})
	}
	group := must(sarama.NewConsumerGroup(seeds, a.name, config))
	for {
		if err := group.Consume(forever, []string{feed}, a); err != nil {
			a.say("error", err)
			time.Sleep(time.Second)
		}
	}
}

func (a application) segmentio() error {
	transport := &kafka.Transport{TLS: steadyTLS(), SASL: segmentioSASL()}
	dialer := &kafka.Dialer{Timeout: 10 * time.Second, TLS: steadyTLS(), SASLMechanism: segmentioSASL()}
	if hurried {
		transport.DialTimeout, dialer.Timeout = shortDial, shortDial
	}
	if a.role == "producer" {
		writer := &kafka.Writer{
			Addr: kafka.TCP(seeds...), Topic: topic, RequiredAcks: kafka.RequireAll, BatchSize: 1, Transport: transport,
		}
		if hurried {
			writer.WriteTimeout = shortRequest
		}
		return a.produce(func(value []byte) (error, error) {
			return writer.WriteMessages(forever, kafka.Message{Value: value}), nil
		})
	}
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers: seeds, GroupID: a.name, Topic: feed, CommitInterval: time.Second, Dialer: dialer,
	})
	for {
		if message, err := reader.ReadMessage(forever); err != nil {
			a.say("error", err)
		} else {
			a.say("read", message.Partition, message.Offset)
		}
	}
}

func runSteadily(library string, roles []string) {
	run := map[string]func(application) error{
		"franz": application.franz, "sarama": application.sarama, "segmentio": application.segmentio,
	}[library]
	for _, role := range roles {
		a := application{role, os.Getenv("NAME") + "-" + role}
		go func() { a.say("fatal", run(a)) }()
	}
	for {
		time.Sleep(time.Hour)
	}
}
