# Installs a service whose relay has a private CA and needs no login, and changes it. HEARTBEAT stands for the commands of the manual.
umask 077

# A test as root, in a shell, would pass each of these mistakes.
export SSL_CERT_FILE=/work/smtp-ca.pem
refused
grep -F 'SSL_CERT_FILE=./agent.d/ca.pem' out
test -z "$(find /etc /var/lib /usr/local -name '*oracle-financials*')"
cp smtp-ca.pem /root/ca.pem
for line in 'export SSL_CERT_FILE=./agent.d/ca.pem' SSL_CERT_FILE=/root/ca.pem SSL_CERT_FILE=/work/smtp-ca.pem; do
    echo "$line" >agent.d/environment
    refused
done
tests_are 1 0

# The advice works, although only root may read the CA's file.
cp smtp-ca.pem agent.d/ca.pem
echo SSL_CERT_FILE=./agent.d/ca.pem >agent.d/environment
install_service
systemctl is-enabled $S
tests_are 2 0

# Only a new or changed receiver is tested, unless the variables or a CA have changed.
{
HEARTBEAT
} <<<"$MONITOR/heartbeat"
await heartbeat
new_secret >agent.d/webhook-secret
add_webhook agent.yaml ./agent.d/webhook-secret
install_service
tests_are 2 1
install_service
tests_are 2 1
new_secret >agent.d/webhook-secret
install_service
tests_are 2 2
echo NO_PROXY=example.com >>agent.d/environment
install_service
tests_are 3 3
cat ca.pem >>agent.d/ca.pem
install_service
tests_are 4 4
test -z "$(find /etc/$S -type f -perm /077 ! -name agent.yaml ! -name ca.pem)"

# A broken edit leaves the old service running.
cp agent.yaml good.yaml
for edit in s/^receivers:/recievers:/ '/^receivers:/,$d' 's|/webhook$|/missing|' s/webhook-secret/no-secret/ \
    's|./agent.d/webhook-secret|/work/agent.d/webhook-secret|' "s/^listen: .*/listen: ${MONITOR#http://}/"; do
    sed "$edit" good.yaml >agent.yaml
    refused
done
grep restored out
cp good.yaml agent.yaml

# So do more files than systemd accepts.
head -c 2000000 /dev/zero | tr '\0' x >agent.d/large
refused
rm agent.d/large

# So does an interruption while a receiver does not answer.
before=$(installed)
sed -i 's|/webhook$|/slow|' agent.yaml
setsid deploy/systemd/install.sh agent.yaml &
await slow
kill -TERM -- -$!
not wait $!
test "$before" = "$(installed)"
cp good.yaml agent.yaml

# A wrong mount or login does not even restart the service. Repeating the script does not lock the role.
role=auth/approle/role/$S
started=$(systemctl show --value --property InvocationID $S)
sed 's/^mounts: .*/mounts: [oracle-financials, other]/' good.yaml >agent.yaml
refused
cp good.yaml agent.yaml
echo wrong >agent.d/secret-id
for _ in 1 2 3 4 5 6; do refused; done
test "$started" = "$(systemctl show --value --property InvocationID $S)"

# A new login reaches the service. The daemon does not go on waiting once Vault accepts a secret ID again.
echo planned-secret-id >agent.d/secret-id
vault write $role/custom-secret-id secret_id=planned-secret-id
install_service
vault write $role/secret-id/destroy secret_id=planned-secret-id
systemctl restart $S
timeout 30 sh -c "until ls /var/lib/$S/refused-login-*; do sleep 1; done"
vault write $role/custom-secret-id secret_id=planned-secret-id
install_service
timeout 30 sh -c "until curl --silent --fail http://$LISTEN/readyz; do sleep 1; done"

# If the previous login has ended, the script does not call the restored service working.
vault write $role/secret-id/destroy secret_id=planned-secret-id
vault write -f -field=secret_id $role/secret-id >agent.d/secret-id
sed -i 's|/webhook$|/missing|' agent.yaml
refused
tail -n 1 out | grep 'watches nothing'
cp good.yaml agent.yaml

# The variables of a drop-in count, and a CA for Vault that only root can read does not.
printf '[Service]\nEnvironment=VAULT_ADDR=%s "NO_PROXY=a b"\n' "$VAULT_ADDR" >/etc/systemd/system/$S.service.d/own.conf
sed -i /address:/d agent.yaml
install_service
cp agent.yaml good.yaml
echo VAULT_CACERT=/root/ca.pem >>agent.d/environment
refused
sed -i /VAULT_CACERT/d agent.d/environment

# Another kind of login needs no files of AppRole, and the service loses its copies of them.
vault token create -field=token -orphan -policy=$S -period=1h >agent.d/token
rm agent.d/role-id agent.d/secret-id
sed -i -e /role_id_file/d -e 's/method: approle/method: token_file/' -e 's|secret_id_file.*|token_file: ./agent.d/token|' agent.yaml
install_service
test ! -e /etc/$S/secret-id

# A reload fails if the service cannot read a secret that root can.
systemctl reload $S
sed -i "s|/run/credentials/.*/webhook-secret|/etc/$S/webhook-secret|" /etc/$S/agent.yaml
$S validate --config /etc/$S/agent.yaml
not systemctl reload $S
systemctl is-active $S

# Changes below /etc stop the script, and survive --force. Other files there stop nothing.
echo 'log_level: debug' >>/etc/$S/agent.yaml
echo HTTPS_PROXY=http://user:canary@127.0.0.1:1 >>/etc/$S/environment
echo proxy >/etc/$S/proxy-gl-prod-secret-id
refused
grep -x -e '-log_level: debug' out
grep -F /etc/$S/environment out
not grep -e canary -e proxy-gl-prod out
install_service --force
grep canary /etc/$S/environment.old
grep debug /etc/$S/agent.yaml.old
grep proxy /etc/$S/proxy-gl-prod-secret-id

# Another configuration of the same name does not replace the service.
mkdir other
cp -r agent.d other/
sed '/name: tickets/,$d' agent.yaml >other/agent.yaml
not deploy/systemd/install.sh other/agent.yaml
grep tickets /etc/$S/agent.yaml

# The state of a user does not fail the test.
lock_reaches_both
install_service
touch /work/well
