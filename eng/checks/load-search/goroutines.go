package main

import "sync"

func spawn(group *sync.WaitGroup, work func()) {
	group.Add(1)
	go func() {
		defer group.Done()
		work()
	}()
}

func spawnEach(group *sync.WaitGroup, count int, work func(index int)) {
	for index := 0; index < count; index++ {
		index := index
		spawn(group, func() { work(index) })
	}
}

// inParallel does the work for each index, a few at a time, and waits for all.
func inParallel(count int, work func(index int)) {
	var workers sync.WaitGroup
	spawnEach(&workers, setupWorkers, func(worker int) {
		for index := worker; index < count; index += setupWorkers {
			work(index)
		}
	})
	workers.Wait()
}
