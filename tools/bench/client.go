package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"
)

// A reader sends the timed GET requests.
type reader struct {
	client  *http.Client
	address string // prefix of all paths
	token   string
}

// get returns the body at path, or an error unless the status is 200.
func (r *reader) get(ctx context.Context, path string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, r.address+path, nil)
	if err != nil {
		return nil, err
	}

	request.Header.Set("X-Vault-Token", r.token)
	response, err := r.client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("read %s: %s: %s", path, response.Status, body)
	}
	return body, err
}

const (
	// readNames is the number of integrations that timed reads cycle through.
	readNames   = 20
	roundLength = 200 * time.Millisecond
)

// A series holds the results of one path over all rounds. Latencies are in milliseconds.
type series struct {
	perSecond, p50 []float64 // one value for each round
	latencies      []float64 // one value for each request
}

// compare reads the integrations below each prefix in alternating rounds, and returns one series for each prefix.
func (r *reader) compare(ctx context.Context, clients, rounds int, prefixes ...string) ([]series, error) {
	results := make([]series, len(prefixes))
	for round := range rounds {
		for turn := range prefixes {
			i := (round + turn) % len(prefixes)
			if err := r.round(ctx, clients, prefixes[i], &results[i]); err != nil {
				return nil, err
			}
		}
	}
	return results, nil
}

// round warms the caches with one read of each name, then reads as fast as possible for roundLength and adds the result to s.
func (r *reader) round(ctx context.Context, clients int, prefix string, s *series) error {
	read := func(ctx context.Context, n int) error {
		_, err := r.get(ctx, prefix+integrationName(n%readNames))
		return err
	}
	if err := forEach(ctx, readNames, clients, read); err != nil {
		return err
	}

	byClient := make([][]float64, clients)
	began := time.Now()
	err := forEach(ctx, clients, clients, func(ctx context.Context, c int) error {
		for n := c; n == c || time.Since(began) < roundLength; n++ {
			sent := time.Now()
			if err := read(ctx, n); err != nil {
				return err
			}
			byClient[c] = append(byClient[c], time.Since(sent).Seconds()*1000)
		}
		return nil
	})

	elapsed := time.Since(began)
	latencies := slices.Concat(byClient...)
	s.perSecond = append(s.perSecond, float64(len(latencies))/elapsed.Seconds())
	s.p50 = append(s.p50, median(latencies))
	s.latencies = append(s.latencies, latencies...)
	return err
}
