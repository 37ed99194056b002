state_dir: /var/lib/agent
receivers:
  - name: a
    type: pigeon
