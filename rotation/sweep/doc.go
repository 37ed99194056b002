// Package sweep runs jobs when they are due, with limits on concurrency in total and for each host. It knows neither Oracle nor
// Vault: an implementation of JobRunner supplies the due times and runs the jobs.
package sweep
