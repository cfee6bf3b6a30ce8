#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# One grid file runs a web application from an image, PostgreSQL, RabbitMQ and a worker on five machines.
# Each machine is killed in turn with the registry off, and no acknowledged order is lost.
# runs-in: soak

. "$(dirname "$0")/lib/machines.sh"
. "$(dirname "$0")/lib/program.sh"
. "$top/tools/testing/host/lib/program_faults.sh"
. "$top/tools/testing/host/lib/image.sh"

pg=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
rabbit=/usr/lib/rabbitmq/bin/rabbitmq-server
[ -x $rabbit ] || skip_all "it needs rabbitmq-server"

# The application stores an order. The worker passes it through the queue, and later marks it as shipped.
image_tree shop "$pg/psql"
install -D /dev/stdin shop/www/cgi-bin/sql <<EOF
#!/bin/sh
reply=\$($pg/psql -XqAt -h db -U postgres -c "\$(head -c "\$CONTENT_LENGTH")") || printf 'Status: 503\r\n'
printf 'Content-Type: text/plain\r\n\r\n%s\n' "\$reply"
EOF
image_make shop shop --config.cmd={httpd,-f,-p,8000,-h,/www}
registry_start
image_push shop shop:1.4
cat >worker.py <<EOF
import amqp, os, subprocess, time
def sql(query):
    return subprocess.check_output(["$pg/psql", "-XqAt", "-h", "db", "-U", "postgres", "-c", query], text=True).split()
sql("CREATE TABLE IF NOT EXISTS orders (id uuid DEFAULT gen_random_uuid(), state text DEFAULT 'new')")
with amqp.Connection("queue", "shop", os.environ["PGPASSWORD"], confirm_publish=True, connect_timeout=60) as broker:
    channel = broker.channel()
    channel.queue_declare("orders", durable=True, auto_delete=False)
    while True:
        for order in sql("SELECT id FROM orders WHERE state = 'new'"):
            channel.basic_publish(amqp.Message(order, delivery_mode=2), routing_key="orders")
            sql(f"UPDATE orders SET state = 'queued' WHERE id = '{order}'")
        while "SHIP" in os.environ and (message := channel.basic_get("orders")):
            sql(f"UPDATE orders SET state = 'shipped' WHERE id = '{message.body}'")
            channel.basic_ack(message.delivery_tag)
        time.sleep(2)
EOF
echo s3cret >password
install -d -o postgres initial
setpriv --reuid postgres --regid postgres --clear-groups "$pg/initdb" -N -A md5 --pwfile password --no-locale initial >/dev/null ||
	bail "initdb failed"
echo 'host all all all md5' >>initial/pg_hba.conf
cat >grid.yaml <<EOF
programs:
  db:
    command: [$pg/postgres, -D, ., -k, ""]
    user: postgres
    data: $XOS_TMP/db
    from: initial
    port: 5432
    nosync: yes
    stop-signal: INT
  queue:
    command: [$rabbit]
    user: rabbitmq
    data: /var/lib/rabbitmq
    port: 5672
    env: {RABBITMQ_LOGS: "-", RABBITMQ_LOG_BASE: /var/lib/rabbitmq, RABBITMQ_DEFAULT_USER: shop, RABBITMQ_DEFAULT_PASS: {secret: shop}}
  web:
    image: $registry/shop:1.4
    port: 8000
    listen: 8000
    http: yes
    replicas: 5
    env: {PGPASSWORD: {secret: shop}}
  worker:
    command: [/usr/bin/python3, $XOS_TMP/worker.py]
    shared-tmp: yes
    env: {PGPASSWORD: {secret: shop}}
EOF

sql() { curl -fs -m 100 -d "$2" "http://$(address "$1"):8000/cgi-bin/sql"; } # machine, statement
client() {
	while [ ! -e stop ] && [ -d "$XOS_TMP" ]; do
		sql $((RANDOM % 5 + 1)) 'INSERT INTO orders DEFAULT VALUES RETURNING id' | grep -Ex '.{36}' >>acknowledged
		sleep 1
	done
}
acknowledged() { wc -l <acknowledged; }
# Has each order in the file "wanted" reached this state?
all_are() { sleep 1 && ! sql "$1" "SELECT id FROM orders WHERE state = '$2'" | sort | comm -13 - wanted | grep .; }
orders_flow() { wait_until 300 exceeds $(($(acknowledged) + 2)) && sort acknowledged >wanted && wait_until 300 all_are "$1" queued; }

machines_up 5
spawn xos-runner "$g/runner.sock" root
for i in 1 2 3 4 5; do start_machine $i; done
wait_until 60 vnodeds_found 1 5
on 1 secret set shop <password >/dev/null
on 1 apply grid.yaml >apply.out 2>&1 || bail "the stack does not start: $(tail -n 20 apply.out)"
registry_stop
touch acknowledged
spawn client
client=$!
holds "orders reach the queue" orders_flow 1

for i in 1 2 3 4 5; do
	agent_stop $i vnoded KILL
	agent_stop $i xosd KILL
	holds "also without m$i" orders_flow $((i % 5 + 1))
	agent_start $i
	agent_start $i vnoded
	wait_until 180 machines_serve $i 5
	for name in db queue web worker; do wait_until 180 program_is $i $name '.lagging == []'; done
done
touch stop
wait $client
is "$(on 3 apply grid.yaml)" "No changes." "the file needs no registry either"
holds "the worker begins to ship" on 3 vnode restart worker env SHIP=1
sort acknowledged >wanted
holds "all $(acknowledged) acknowledged orders come out of the queue" wait_until 300 all_are 3 shipped
for i in 1 2 3 4 5; do agent_stop $i vnoded KILL; done
holds "no mount or loop device is left" wait_until 60 volumes_released
done_testing
