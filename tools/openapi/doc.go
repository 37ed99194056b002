// Package openapi has only tests. They validate docs/openapi.json against the OpenAPI standard.
package openapi
