package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
)

// controlTimeout limits the duration of one request. The control port normally responds immediately.
const controlTimeout = 30 * time.Second

// controlVariable is the environment variable that holds the default of --control for every command except serve.
const controlVariable = "ORACLE_FINANCIALS_SIM_CONTROL"

// A client sends requests to the control port of a running simulator.
type client struct{ address string }

// call sends body as JSON and decodes the response into answer. Either may be nil.
func (c *client) call(ctx context.Context, method, path string, body, answer any) error {
	ctx, cancel := context.WithTimeout(ctx, controlTimeout)
	defer cancel()

	var payload bytes.Buffer
	if body != nil {
		if err := json.NewEncoder(&payload).Encode(body); err != nil {
			return fmt.Errorf("encode the request: %w", err)
		}
	}

	base := "http://" + strings.TrimSuffix(strings.TrimPrefix(c.address, "http://"), "/")
	request, err := http.NewRequestWithContext(ctx, method, base+path, &payload)
	if err != nil {
		return usagef("control address %q is not HOST:PORT", c.address)
	}

	direct := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}} // no network proxy: the port is on this machine
	response, err := direct.Do(request)
	if err != nil {
		return fmt.Errorf("no simulator answers on %s: start one with \"%s serve\" or name its port with --control: %w",
			base, program, err)
	}
	defer func() { _ = response.Body.Close() }()

	if response.StatusCode != http.StatusOK {
		return responseError(response)
	}
	if answer == nil {
		return nil
	}
	if err := json.NewDecoder(response.Body).Decode(answer); err != nil {
		return fmt.Errorf("read the simulator's answer: %w", err)
	}

	return nil
}

func responseError(response *http.Response) error {
	var body struct {
		Error string `json:"error"`
	}
	if err := json.NewDecoder(response.Body).Decode(&body); err != nil || body.Error == "" {
		return fmt.Errorf("the control port answered %s: is this a simulator", response.Status)
	}
	return errors.New(body.Error)
}
