package main

import (
	"context"
	"encoding/base64"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// nginxConfig makes nginx add a login and stream bodies over verified TLS connections that stay open. One process is enough
// for one client. The temporary paths replace defaults that only root can write to.
const nginxConfig = `daemon off;
master_process off;
pid nginx.pid;
error_log stderr;
events { worker_connections 2048; }
http {
    access_log off;
    keepalive_requests 100000000;
    client_max_body_size 0;
    client_body_temp_path nginx-temp;
    proxy_temp_path nginx-temp;
    fastcgi_temp_path nginx-temp;
    scgi_temp_path nginx-temp;
    uwsgi_temp_path nginx-temp;
    upstream pod {
        server %[1]s;
        keepalive 32;
        keepalive_requests 100000000;
    }
    server {
        listen %[2]s;
        location / {
            proxy_pass https://pod;
            proxy_http_version 1.1;
            proxy_set_header Connection "";
            proxy_set_header Host %[1]s;
            proxy_set_header Authorization "Basic %[3]s";
            proxy_ssl_protocols TLSv1.3;
            proxy_ssl_verify on;
            proxy_ssl_trusted_certificate %[4]q;
            proxy_request_buffering off;
            proxy_max_temp_file_size 0;
        }
    }
}
`

// nginxProxy returns nginx as a proxy for server, with its files in dir.
func nginxProxy(ctx context.Context, dir string, server *upstream) (program, error) {
	find := exec.CommandContext(ctx, "scripts/tool.sh", "nginx")
	find.Stderr = os.Stderr
	output, err := find.Output()
	if err != nil {
		return program{}, fmt.Errorf("find nginx: %w", err)
	}

	binary := strings.TrimSpace(string(output))
	command := func(ctx context.Context, args ...string) *exec.Cmd {
		cmd := exec.CommandContext(ctx, binary, args...)
		if root, ok := strings.CutSuffix(binary, "usr/sbin/nginx"); ok {
			libraries, _ := filepath.Glob(root + "usr/lib/*-linux-gnu") // the pattern is well-formed
			cmd.Env = []string{"LD_LIBRARY_PATH=" + strings.Join(append(libraries, root+"usr/lib"), ":")}
		}
		return cmd
	}
	if output, err = command(ctx, "-v").CombinedOutput(); err != nil {
		return program{}, fmt.Errorf("run nginx: %w: %s", err, output)
	}

	_, version, _ := strings.Cut(strings.TrimSpace(string(output)), "/")
	return program{"nginx " + version, func(ctx context.Context, address string) (*exec.Cmd, error) {
		login := base64.StdEncoding.EncodeToString([]byte("API_GL:" + passwordOf(1)))
		path := filepath.Join(dir, "nginx.conf")
		if err := os.WriteFile(path, fmt.Appendf(nil, nginxConfig, server.Listener.Addr(), address, login, server.caFile), 0o600); err != nil {
			return nil, fmt.Errorf("configure nginx: %w", err)
		}
		return command(ctx, "-p", dir, "-c", path), nil
	}}, nil
}
