// Share consumers of franz-go: the worker of tests/interop/test_queues.py, and the load of tests/bench/queues.
package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	jobBytes     = 100
	jobsPerBatch = 10
	batchBytes   = 1200 // holds jobsPerBatch jobs, and no more
	leastBacklog = 50_000
)

type shareWorker struct {
	client  *kgo.Client
	refused atomic.Bool
}

func newShareWorker(address, group, topic string, jobsPerFetch, fetchBytes int32) *shareWorker {
	worker := &shareWorker{}
	worker.client = must(kgo.NewClient(
		kgo.SeedBrokers(strings.Split(address, ",")...), kgo.ShareGroup(group), kgo.ConsumeTopics(topic),
		kgo.ShareMaxRecords(jobsPerFetch), kgo.FetchMaxBytes(fetchBytes), kgo.MaxConcurrentFetches(0), kgo.DisableClientMetrics(),
		kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
			if !results.Ok() {
				worker.refused.Store(true)
			}
		}),
	))
	return worker
}

// accept returns whether the broker has confirmed all of the jobs.
func (w *shareWorker) accept(ctx context.Context, jobs []*kgo.Record) bool {
	w.client.MarkAcks(kgo.AckAccept, jobs...)
	err := w.client.FlushAcks(ctx)
	return !w.refused.Swap(false) && err == nil
}

// workOnJobs prints the same lines as ShareWorker.java, until it is killed.
func workOnJobs(address, topic string) {
	worker := newShareWorker(address, "workers", topic, 50, 1<<20)
	for {
		jobs := worker.client.PollFetches(forever).Records()
		for _, job := range jobs {
			fmt.Println("got", string(job.Value))
		}
		if worker.accept(forever, jobs) {
			for _, job := range jobs {
				fmt.Println("confirmed", string(job.Value))
			}
		}
	}
}

// shareLoad counts the jobs that wait in each partition.
type shareLoad struct {
	producer *kgo.Client
	workers  []*shareWorker
	backlog  []atomic.Int64
	filledTo int64
}

// fill replaces the jobs of the last round. It doubles the backlog if that round has used more than half of it.
func (l *shareLoad) fill() {
	for i := range l.backlog {
		if l.backlog[i].Load() < l.filledTo/2 {
			l.filledTo *= 2
			break
		}
	}
	l.filledTo = max(l.filledTo, leastBacklog)
	value := make([]byte, jobBytes)
	for added := true; added; {
		var jobs []*kgo.Record
		for i := range l.backlog {
			for n := 0; n < 100*jobsPerBatch && l.backlog[i].Load() < l.filledTo; n++ {
				jobs = append(jobs, &kgo.Record{Partition: int32(i), Value: value})
				l.backlog[i].Add(1)
			}
		}
		must(0, l.producer.ProduceSync(forever, jobs...).FirstErr())
		added = len(jobs) > 0
	}
	fmt.Println("{}")
}

// work ends early if a partition is nearly empty, so that no worker waits for jobs.
func (l *shareLoad) work(length time.Duration) {
	ctx, cancel := context.WithTimeout(forever, length+time.Minute)
	defer cancel()
	var confirmed, refused, repeated atomic.Int64
	var nearlyEmpty atomic.Bool
	var running sync.WaitGroup
	began, reserve := time.Now(), int64(4*jobsPerBatch*len(l.workers))
	for _, worker := range l.workers {
		running.Go(func() {
			for time.Since(began) < length && !nearlyEmpty.Load() {
				fetches := worker.client.PollFetches(ctx)
				jobs := must(fetches.Records(), fetches.Err())
				for _, job := range jobs {
					if job.DeliveryCount() > 1 {
						repeated.Add(1)
					} else if l.backlog[job.Partition].Add(-1) < reserve {
						nearlyEmpty.Store(true)
					}
				}
				if worker.accept(ctx, jobs) {
					confirmed.Add(int64(len(jobs)))
				} else {
					refused.Add(int64(len(jobs)))
				}
			}
		})
	}
	running.Wait()
	fmt.Printf("{\"jobs\": %d, \"refused\": %d, \"repeated\": %d, \"seconds\": %f}\n",
		confirmed.Load(), refused.Load(), repeated.Load(), time.Since(began).Seconds())
}

// serveShareLoad reads commands, and prints a line of JSON after each: "fill", or a duration for which the workers run.
// The group has the name of the topic.
func serveShareLoad(address, topic, partitions, workers, fetchBytes string) {
	load := shareLoad{backlog: make([]atomic.Int64, must(strconv.Atoi(partitions)))}
	load.producer = must(kgo.NewClient(
		kgo.SeedBrokers(address), kgo.DefaultProduceTopic(topic), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchMaxBytes(batchBytes), kgo.ProducerBatchCompression(kgo.NoCompression()),
	))
	for range must(strconv.Atoi(workers)) {
		load.workers = append(load.workers, newShareWorker(address, topic, topic, jobsPerBatch, int32(must(strconv.Atoi(fetchBytes)))))
	}
	for commands := bufio.NewScanner(os.Stdin); commands.Scan(); {
		if commands.Text() == "fill" {
			load.fill()
		} else {
			load.work(must(time.ParseDuration(commands.Text())))
		}
	}
}
