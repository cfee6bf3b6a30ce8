# SPDX-License-Identifier: GPL-2.0-or-later
# Container images from local files, and a registry on loopback; sourced after grid.sh or machines.sh.
# shellcheck shell=bash

for tool in skopeo umoci mksquashfs docker-registry busybox; do
	command -v $tool >/dev/null || skip_all "images need $tool"
done

registry=127.0.0.1:5000
# The OCI layout that has the images, tagged with their names.
images=$XOS_TMP/images
# skopeo has its settings here, whatever the home of its caller.
skopeo_conf=$XOS_TMP/skopeo/.config/containers
mkdir -p "$skopeo_conf"
printf '[[registry]]\nlocation = "%s"\ninsecure = true\n' $registry >"$skopeo_conf/registries.conf"
# Requests for any host but loopback go to the test's registry, which is no proxy and refuses them.
cat >"$XOS_TMP/skopeo/skopeo" <<END
#!/bin/sh
HOME=$XOS_TMP/skopeo HTTP_PROXY=$registry HTTPS_PROXY=$registry NO_PROXY=localhost exec $(command -v skopeo) "\$@"
END
chmod +x "$XOS_TMP/skopeo/skopeo"
export PATH=$XOS_TMP/skopeo:$PATH REGISTRY_AUTH_FILE=$skopeo_conf/auth.json

registry_listens() { [ -n "$(ss -Hltn "src $registry")" ]; }
# shellcheck disable=SC2120
registry_start() { # [REGISTRY_OPTION=VALUE...]
	printf '%s\n' 'version: 0.1' "http: {addr: '$registry'}" \
		"storage: {filesystem: {rootdirectory: $XOS_TMP/registry}}" >"$XOS_TMP/registry.yml"
	spawn env -i "$@" docker-registry serve "$XOS_TMP/registry.yml" >>"$XOS_TMP/registry.out" 2>&1
	registry_pid=$!
	wait_until 60 registry_listens || bail "the registry does not start"
}
registry_stop() { stop "$registry_pid" || :; }

# Fill a directory with busybox, the users root and app, and these files with their libraries.
image_tree() { # directory, [absolute path...]
	local busybox
	busybox=$(command -v busybox)
	mkdir -p "$1"/{bin,etc,usr/lib}
	install -d -m 1777 "$1/tmp"
	{ printf '%s\n' "$busybox" "${@:2}" && ldd "$busybox" "${@:2}" 2>/dev/null | grep -o '/[^ :]*'; } |
		sort -u | xargs cp -rL --parents -t "$1"
	# The image has no ld.so.cache, so its loader searches only the standard directories.
	ldd "$busybox" "${@:2}" 2>/dev/null | awk '$2 == "=>" && $3 ~ /^\// && $3 !~ /^(\/usr)?\/lib/ { print $3 }' |
		xargs -r ln -sf -t "$1/usr/lib"
	busybox --install -s "$1/bin"
	printf '%s\n' root:x:0:0::/root:/bin/sh app:x:999:999::/tmp:/bin/sh >"$1/etc/passwd"
	printf '%s\n' root:x:0: app:x:999: >"$1/etc/group"
}

image_make() { # name, directory, [options of "umoci config"]
	[ -d "$images" ] || umoci init --layout "$images"
	{ tar -C "$2" -cf "$XOS_TMP/layer.tar" . && umoci new --image "$images:$1" &&
		umoci raw add-layer --image "$images:$1" "$XOS_TMP/layer.tar" &&
		umoci config --image "$images:$1" "${@:3}"; } || bail "cannot make the image $1"
}

image_push() { # name, REPOSITORY:TAG, [options of "skopeo copy"]
	skopeo copy -q --dest-tls-verify=false "${@:3}" "oci:$images:$1" "docker://$registry/$2" ||
		bail "cannot push $2"
}
