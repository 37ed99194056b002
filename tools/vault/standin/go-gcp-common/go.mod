module github.com/hashicorp/go-gcp-common

go 1.27.0

require golang.org/x/oauth2 v0.31.0
