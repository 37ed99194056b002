package oneshot

import (
	"context"
	"errors"

	"golang.org/x/sync/errgroup"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// Engine is the part of engine.Client that this package uses.
type Engine interface {
	ReadStatusReport(ctx context.Context, mount, since, after string) (estate.ReportPage, error)
	Sweep(ctx context.Context, mount string, request engine.SweepRequest) (estate.SweepProgress, error)
	Status(ctx context.Context, mount, name string) (estate.Status, error)
	Check(ctx context.Context, mount, name string) (estate.Status, []string, error)
	Rotate(ctx context.Context, mount, name string) (estate.Status, []string, error)
}

var _ Engine = (*engine.Client)(nil)

// IntegrationRef identifies an integration.
type IntegrationRef struct{ Mount, Name string }

// StatusResult is the result of a request for one integration.
type StatusResult struct {
	IntegrationRef
	Status    estate.Status
	Warnings  []string
	ErrorText string // why the request failed, or empty if it succeeded
}

// maxReads limits the number of concurrent status reads.
const maxReads = 8

// WhyEnded returns a clause that explains why the context of a command ended.
func WhyEnded(ctx context.Context) string {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return "the time limit of the command ended, which --timeout sets"
	}
	return "the command was interrupted"
}

// Statuses returns the last known status of each integration, in the order of names.
func Statuses(ctx context.Context, e Engine, names []IntegrationRef) []StatusResult {
	results := make([]StatusResult, len(names))
	var group errgroup.Group
	group.SetLimit(maxReads)
	for i, name := range names {
		group.Go(func() error {
			status, err := e.Status(ctx, name.Mount, name.Name)
			results[i] = newStatusResult(ctx, name, status, nil, err)
			return nil
		})
	}

	_ = group.Wait() // always nil; errors are stored in results
	return results
}

// Check checks one integration in Oracle now.
func Check(ctx context.Context, e Engine, name IntegrationRef) StatusResult {
	status, warnings, err := e.Check(ctx, name.Mount, name.Name)
	return newStatusResult(ctx, name, status, warnings, err)
}

func newStatusResult(ctx context.Context, name IntegrationRef, status estate.Status, warnings []string, err error) StatusResult {
	result := StatusResult{IntegrationRef: name, Status: status, Warnings: warnings}
	switch {
	case err == nil:
	case ctx.Err() != nil:
		result.ErrorText = "did not respond before " + WhyEnded(ctx)
	default:
		result.ErrorText = err.Error()
	}
	return result
}
