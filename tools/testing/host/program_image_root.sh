#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
#
# An image that starts as root, takes over its directory and switches user, as those of databases do.
# shellcheck disable=SC2016 # the image's shell expands its variables

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/image.sh" || exit
. "$(dirname "$0")/lib/program.sh"

inside() { ctl 0 vnode exec db -- sh -ec "$1" </dev/null; }

image_tree tree /usr/bin/setpriv
mkdir -p tree/var/db tree/usr/old
echo seed | tee tree/usr/old/file >tree/var/db/first
ln -s /run/absent tree/etc/resolv.conf
cat >tree/start <<'END'
chown app:app /var/db
exec /usr/bin/setpriv --reuid 999 --regid 999 --clear-groups sh -ec \
	'cat /run/secrets/key >>/var/db/own; echo switched >/dev/stdout; exec httpd -f -p 80'
END
image_make db tree --config.cmd={sh,/start}
grid up 1 --replicas 1 --vnodes >/dev/null || bail "no grid"
wait_until 60 vnodeds_found 0 1
echo k | ctl 0 secret set key >/dev/null

run_fail_with 'only the directory' "Docker's form of a volume is refused" ctl 0 vnode run db image ./images:db data /a:/var/db
run_fail_with 'NAME follow' "and that of following the output" ctl 0 vnode logs -f db
holds "it starts" ctl 0 vnode run db image ./images:db data /var/db size 32M replicas 1 port 80 listen off \
	secret-file /run/secrets/key=key
matches "$(ctl 0 vnode logs db)" switched "the other user can open its output"
is "$(inside '/usr/bin/setpriv --reuid 999 --regid 999 --clear-groups sh -ec "echo job >/proc/1/fd/1; echo own >/dev/stdout"')" own "also in a command"
logged() { ctl 0 vnode logs db | grep "$1"; }
holds "which logs through /proc/1/fd/1" wait_until 60 logged job
run_ok "root changes the image's files" inside 'rm -r /usr/old; mkdir /usr/old /new; echo >>/etc/passwd; chmod g+s /etc'
run_fail_with 'not permitted' "but not its host name" inside 'hostname other'
inside 'printf "#!/bin/sh\r\n" >/dos; chmod +x /dos'
matches "$(ctl 0 vnode exec db -- /dos 2>&1 </dev/null)" 'interpreter is missing' "a script with CR LF is explained"
run_ok "resolv.conf covers a dangling link" inside 'grep nameserver /etc/resolv.conf'
matches "$(script -qec "$XOS_BIN/xosctl -r $g/0/run vnode exec db -- tty" /dev/null </dev/null)" /dev/pts/0 "it has its own terminals"
run_fail_with 'does not start' "a change of user fails" ctl 0 vnode restart db user 7 -- false
run_fail_with "no user 'absent'" "an unknown user is named" ctl 0 vnode restart db user absent
wait_until 60 program_is 0 db '.state == "running"'
is "$(inside 'cd /var/db; stat -c %U . first own; cat /usr/old/file first own' | xargs)" "app root app seed seed kkk" \
	"a restart keeps the volume and its owners, and resets the rest"
matches "$(inside 'chmod u+s /var/db/first; cat /proc/self/uid_map')" '^ *0 1879048192 ' "its users are none of the machine's"
ctl 0 vnode export db exported >/dev/null
is "$(stat -c %u exported/{first,own} | xargs)$(find exported -perm -u+s) $(stat -c %a exported)" "0 999 700" \
	"an export has the image's IDs, no set-user-ID bits, and a private directory"
ctl 0 vnode run copy image ./images:db data /d from exported size 32M port 80 listen off -- httpd -f >/dev/null
is "$(ctl 0 vnode exec copy -- stat -c %U /d/{first,own} </dev/null | xargs)" "root app" "and 'from' keeps them"

inside 'cp /start /var/db/probe; chmod +x /var/db/probe'
run_fail_with 'probe: command not found' "no descriptor of the runner leads out of the root" \
	ctl 0 vnode restart db env "PATH=$(printf '/proc/self/fd/%d/data:' {3..40})/bin" -- probe
printf '#!/bin/sh\ntrap exit TERM; echo $$ $(cat /proc/1/comm) >/pid; httpd -f -p 80 & wait\n' >tree/init
chmod +x tree/init
image_make s6 tree --config.entrypoint /init
ctl 0 vnode restart db image ./images:s6 memory 64M >/dev/null
is "$(inside 'cat /pid')" "1 init" "/init is process 1"
is "$(inside 'echo $(($(stat -fc %b*%S /) >> 20))')" 64 "the files outside the volume are limited"
done_testing
