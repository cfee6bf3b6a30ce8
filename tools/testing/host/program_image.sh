#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-or-later
# time-limit: 900
# runs-in: soak
#
# Programs from container images: sources, defaults, updates, and life without the registry.
# shellcheck disable=SC2016 # the image's shell expands its variables

. "$(dirname "$0")/lib/grid.sh"
. "$(dirname "$0")/lib/image.sh" || exit
. "$(dirname "$0")/lib/program.sh"

get() { curl -fsS -m 60 --noproxy '*' "http://$addr:$((${3:-8000} + $1))/$2"; } # node, file, [port]
serves() { [ "$(get "$1" run "${3:-}" | cut -d' ' -f1)" = "$2" ]; }             # node, version, [port]
try() { ctl 0 vnode run other image "$@"; }
stored_kib() { du -ck "$g"/?/vnode/volumes/*.annex | tail -n 1 | cut -f1; }
collected() { [ "$(stored_kib)" -lt $((one_image * 5 / 4)) ]; }
tidy() { [ -z "$(ls tmp)" ]; }
variant() { umoci config --image "$images:1" --tag "$@"; }

mkdir tmp site mock
export TMPDIR=$PWD/tmp
image_tree tree
install -d -o 999 tree/srv
printf '%s\n' 'echo "$VERSION $COLOR $(id -un) $PWD $*" >/srv/run' 'trap "echo USR1 >/srv/signal; kill \$!; exit" USR1' \
	'httpd -f -p 80 -h /srv & wait' >tree/start
image_make 1 tree --config.entrypoint={sh,/start} --config.cmd word --config.env={VERSION=1,COLOR=red} --config.user app \
	--config.workingdir /etc --config.stopsignal SIGUSR1 --config.exposedports={80/tcp,53/udp} --config.volume /srv
variant 2 --config.env VERSION=2
variant broken --config.entrypoint false
variant foreign --architecture mips64le
variant wide --config.volume /var/more --config.exposedports 81
registry_start
image_push 1 app:latest --format v2s2
addr=$(grid up 4 --vnodes | jq -r '.nodes[0].vnode | split(":")[0]')
wait_until 60 vnodeds_found 0 4

printf '#!/bin/sh\necho "$*." >&2; exit 1\n' >mock/skopeo
chmod +x mock/skopeo
zeros=sha256:$(printf %064d 0)
for pair in 'redis redis' 'docker://a/b:1 a/b:1' "h:5/b:1@$zeros h:5/b@$zeros"; do
	PATH=$PWD/mock:$PATH run_fail_with "raw docker://${pair#* }\\.$" "skopeo is asked for ${pair#* }" try "${pair% *}"
done
PATH=$PWD/mock:$PATH run_fail_with 'No such file' "but not for a missing archive" try app.tar
run_fail_with 'check the name and the tag' "an unknown tag is refused" try $registry/app:9
run_fail_with 'is for linux/mips64le' "so is another architecture" try ./images:foreign
run_fail_with "instead of $zeros" "another digest" try "./images:1@$zeros"
run_fail_with 'not a complete archive' "a file that is no image" try ./tree/start
run_fail_with 'ports 80,81; choose' "publishing one of several ports" try ./images:wide listen 80
cp -r images damaged
printf XXXX | dd of="$(find damaged -size +100k)" bs=1 seek=9999 conv=notrunc status=none
run_fail_with 'cannot copy the image' "and a damaged layer" try oci:damaged:1
export GNUPGHOME=$PWD/gpg
mkdir -m 700 gpg "$skopeo_conf/registries.d"
gpg -q --batch --passphrase '' --quick-gen-key signer@example.org rsa2048 && gpg --export >signer.gpg
echo "default-docker: {sigstore: 'file://$PWD/signatures'}" >"$skopeo_conf/registries.d/test.yaml"
image_push 1 signed:test --sign-by signer@example.org
image_push 1 signed:release
gpgconf --kill all
jq -n --arg keyPath "$PWD/signer.gpg" '{default: [{type: "signedBy", keyType: "GPGKeys", $keyPath}]}' >"$skopeo_conf/policy.json"
run_fail_with 'not accepted' "nor does a signature for another tag count" try $registry/signed:release
run_fail "they create nothing" ctl 0 vnode status other
holds "the signed tag is admitted" try $registry/signed:test size 32M stopped
run_fail_with 'not accepted' "but not the other one for the same image" ctl 0 vnode restart other image $registry/signed:release
ctl 0 vnode delete other purge
rm "$skopeo_conf/policy.json"

printf '#!/bin/sh\n[ $3 != copy ] || { echo >>copying; until [ -e go ]; do sleep 0.2; done; }\nexec %s "$@"\n' "$(command -v skopeo)" >mock/skopeo
PATH=$PWD/mock:$PATH run_fail_with 'no progress' "a stalled download ends" ctl 0 -w 2000 vnode run other image $registry/app
ASAN_OPTIONS=detect_leaks=0 spawn strace -D -o trace -e trace=pread64 -e inject=pread64:signal=STOP:when=12 \
	"$XOS_BIN/xosctl" -r "$g/0/run" vnode run other image ./images:1 size 32M >stalled.out 2>&1
stalled=($!)
wait_until 120 grep -qs 'stopped by' trace
create_again() { ctl 0 vnode delete other purge && ctl 0 vnode run other stopped replicas 2 -- true >/dev/null; }
create_again
for i in 0 1 2; do
	PATH=$PWD/mock:$PATH spawn ctl $i vnode restart other image ./images:1 data off >stalled.$i 2>&1
	stalled+=($!)
done
wait_until 120 awk 'END { exit NR != 4 }' copying
create_again
touch go
kill -CONT "${stalled[0]}"
wait "${stalled[@]}"
is "$(cat stalled.* | grep -c 'created the virtual node again')" 4 "stalled uploads and updates fail, with and without a local replica"
run_ok "and leave the new program alone" program_is 0 other '.state == "stopped" and .image == null'
ctl 0 vnode delete other purge

echo "programs: {web: {image: '$registry/app', listen: 8000, size: 32M, replicas: 3, env: {COLOR: blue}}}" >site/grid.yaml
holds "a grid file runs an image" ctl 0 apply site/grid.yaml
wait_until 60 program_whole 0 web
primary() { echo $(($(program_field 0 web node | cut -d: -f2) - 10400)); }
at=$(primary) one_image=$(stored_kib)
is "$(get "$at" run)" '1 blue app /etc word' "with the image's defaults"
ctl 0 export >exported.yaml
holds "the export has its digest" grep "app:latest@$(skopeo inspect docker://$registry/app | jq -r .Digest)" exported.yaml
holds "and equals the grid" ctl 0 diff exported.yaml
matches "$(ctl 0 vnode pull web)" 'is up to date' "pulling the same image does nothing"
# Now the tag names an index of two architectures.
for name in foreign 2; do
	image_push $name app:$name
	skopeo inspect --raw docker://$registry/app:$name >manifest
	skopeo inspect docker://$registry/app:$name | jq --argjson size "$(wc -c <manifest)" '{$size, digest: .Digest,
		mediaType: "application/vnd.oci.image.manifest.v1+json", platform: {os: .Os, architecture: .Architecture}}'
done | jq -s '{schemaVersion: 2, manifests: .}' | curl -fsS --noproxy '*' -X PUT --data-binary @- \
	-H 'Content-Type: application/vnd.oci.image.index.v1+json' http://$registry/v2/app/manifests/latest
holds "a moved tag is no change of the file" ctl 0 diff site/grid.yaml
ASAN_OPTIONS=detect_leaks=0 strace -o trace -e trace=pread64,/poll,/recv -e inject=pread64:signal=KILL:when=16 "$XOS_BIN/xosctl" -r "$g/0/run" vnode pull web
holds "a command is killed during its upload" grep '57344, 57344)' trace
run_ok "which sends several pieces at once" grep -Pz '(pread64.*= 57344\n){3}' trace
holds "it leaves no temporary files" wait_until 60 tidy
holds "and the old image serves" serves "$at" 1
holds "the command is repeated" ctl 0 vnode pull web
is "$(get "$at" run) $(get "$at" signal)" '2 blue app /etc word USR1' "the new image has the volume, and the old one got its stop signal"

registry_stop
mkdir -p "$skopeo_conf/certs.d/$registry"
: >"$skopeo_conf/registries.conf"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=registry -addext subjectAltName=IP:127.0.0.1 -keyout key -out ca.crt 2>/dev/null
htpasswd -Bbn user password >users
registry_start REGISTRY_HTTP_TLS_{CERTIFICATE=ca.crt,KEY=key} REGISTRY_AUTH_HTPASSWD_{REALM=test,PATH=users}
run_fail_with 'certs.d' "a private authority must be installed" ctl 0 vnode pull web
cp ca.crt "$skopeo_conf/certs.d/$registry"
run_fail_with 'skopeo login' "and a login is needed" ctl 0 vnode pull web
skopeo login -u user -p password $registry >/dev/null
holds "then the registry responds" ctl 0 vnode pull web
registry_stop

holds "the file applies without the registry" ctl 0 apply site/grid.yaml
run_fail_with 'exposes 80,81.*data in /var/more, outside /srv' "an update must not leave data outside the volume" ctl 0 vnode restart web image ./images:wide
skopeo copy -q --dest-compress-format zstd oci:images:broken oci-archive:broken.tar
run_fail_with 'returning to the previous' "an update that does not start fails" ctl 0 vnode restart web image broken.tar
holds "and the old image is back" serves "$at" 2
spawn ctl 0 vnode restart web image broken.tar start-timeout 600 entrypoint sh -- -c 'until [ -e /srv/fail ] || [ $FAIL ]; do sleep 0.2; done' >/dev/null 2>&1
wait_until 120 program_is 0 web '.state == "starting"'
ctl 0 vnode backup web trial.backup
wait_until 60 eval 'ctl 0 vnode exec web -- touch /srv/fail; program_is 0 web .undone' </dev/null
wait $!
holds "a backup from the trial of a bad image restores" ctl 0 vnode restore trial trial.backup listen 8300 replicas 4 env FAIL=1
holds "with the previous image" serves 0 2 8300
ctl 0 vnode delete trial purge
holds "unused images are discarded" wait_until 60 collected
holds "a replica is added" ctl 0 vnode place web replicas 4
wait_until 120 program_is 0 web '.current | length == 4'
grid kill "$at" >/dev/null
rm "$g/$at"/vnode/volumes/*.annex*
grid start "$at" >/dev/null
repairs() { [ "$(vnode_counter "$at" volume_repaired_blocks)" -gt 0 ] && program_is 0 web '.current | length == 4'; }
holds "a deleted image is fetched again" wait_until 120 repairs
for i in 0 1 2 3; do
	ctl 0 vnode move web to "$addr:$((10400 + i))" >/dev/null
	is "$(primary) $(get $i run)" "$i 2 blue app /etc word" "replica $i can run the image"
done
grid kill 3 >/dev/null
holds "a failover needs no registry" wait_until 120 serves 0 2
ctl 0 vnode backup web web.backup
holds "nor does a restore" ctl 0 vnode restore copy web.backup listen 8100 replicas 3 user root
ctl 0 vnode backup copy copy.backup
ctl 0 vnode delete copy
ASAN_OPTIONS=detect_leaks=0 strace -o trace -e trace=pread64 -e inject=pread64:signal=KILL:when=12 "$XOS_BIN/xosctl" -r "$g/0/run" vnode restore copy copy.backup image ./images:1
holds "an interrupted restore is reported" wait_until 120 program_is 0 copy '.problem | test("interrupted")'
holds "and can be replaced" ctl 0 vnode restore copy copy.backup replace
ctl 0 vnode restart copy -- other words >/dev/null
is "$(get 0 run 8100)" '2 blue root /etc other words' "options replace the image's defaults"

echo 'programs: {job: {image: job.tgz, entrypoint: httpd, command: [-f, -h, /etc], data: off, listen: 8200, replicas: 3}}' >site/job.yaml
save() { skopeo copy -q "oci:images:$1" "docker-archive:$1.tar:localhost/job:1" && gzip -1 <"$1.tar" >site/job.tgz; }
save 1
holds "a compressed archive of 'docker save' runs" ctl 0 apply site/job.yaml
matches "$(get 0 group 8200)" app:x:999 "with another entrypoint and no volume"
cp -r site elsewhere
holds "a copy of the directory is no change" ctl 0 diff elsewhere/job.yaml
save 2
run_fail_with 'job.tgz@sha256' "a new archive is one" ctl 0 diff site/job.yaml
rm site/job.tgz
holds "a removed one is not" ctl 0 diff site/job.yaml
done_testing
