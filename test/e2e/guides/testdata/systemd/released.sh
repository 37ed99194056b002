# Installs the service with the script and the unit of commit 3edc23f3, and changes it below /etc as the manual of that commit says.
mkdir /etc/$S released
cp -r 3edc23f3 released/systemd
install -m 0644 smtp-ca.pem /etc/$S/
echo SSL_CERT_FILE=/etc/$S/smtp-ca.pem >/etc/$S/environment
released/systemd/install.sh agent.yaml

mkdir /etc/systemd/system/$S.service.d
echo "$MONITOR/heartbeat" >/etc/$S/heartbeat-url
new_secret >/etc/$S/webhook-secret
cat >/etc/systemd/system/$S.service.d/heartbeat.conf <<END
[Service]
LoadCredential=heartbeat-url:/etc/$S/heartbeat-url
Environment=ORACLE_FINANCIALS_AGENT_HEARTBEAT_URL_FILE=/run/credentials/$S.service/heartbeat-url
LoadCredential=webhook-secret:/etc/$S/webhook-secret
END
add_webhook /etc/$S/agent.yaml /run/credentials/$S.service/webhook-secret
vault write -f -field=secret_id auth/approle/role/$S/secret-id >/etc/$S/secret-id
systemctl daemon-reload
systemctl restart $S
await heartbeat

# The script names both changed files, and shows no secret.
started=$(systemctl show --value --property InvocationID $S)
refused
test "$started" = "$(systemctl show --value --property InvocationID $S)"
grep -x "    /etc/$S/secret-id" out
grep -x -e '-    secret_file: ./agent.d/webhook-secret' out
not grep -F -e "$(cat /etc/$S/secret-id)" -e "$(cat agent.d/secret-id)" out

# Once the changes are carried over, the service has all that it had.
cp /etc/$S/secret-id /etc/$S/webhook-secret agent.d/
add_webhook agent.yaml ./agent.d/webhook-secret
beats=$(got heartbeat)
install_service
tests_are 3 1
lock_reaches_both
test "$(got heartbeat)" -gt "$beats"

# From now on, an edit needs no confirmation. That also holds if somebody has copied the service's own paths, and then needs a new login.
cp /etc/$S/agent.yaml agent.yaml
echo 'log_level: debug' >>agent.yaml
vault write auth/approle/role/$S/secret-id/destroy secret_id=@agent.d/secret-id
vault write -f -field=secret_id auth/approle/role/$S/secret-id >agent.d/secret-id
install_service
tests_are 3 1
touch /work/well
