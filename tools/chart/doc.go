// Package chart has only the tests of the Helm chart in deploy/helm. It is a separate module, so that the libraries of Helm and
// Kubernetes cannot change the product's dependencies.
package chart
