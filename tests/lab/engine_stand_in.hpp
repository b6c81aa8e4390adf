// A script that stands in for the command docker. It has one container, whose state is in a file
// beside the script. tests/stories/containers uses the real engines.
#pragma once

namespace hb::lab {

// While the file `no-image` is beside it, the image of its stack is missing, and `no-network` does
// the same for any network. `config` replaces compose's answer, and `image` describes the image.
// `no-NAME` makes one image miss. `made` is the time of the container's creation, and `hashes` and
// `plan` are what compose says of a new start. `started` and `updates` record the calls.
inline constexpr const char* kEngineStandIn = R"sh(#!/bin/sh
cd "$(dirname "$0")"
[ -e state ] || echo created >state
touch run
case "$*" in
ps* | "compose ps"*) echo 0123456789abcdef;;
container*) echo '[{"Id": "0123456789abcdef", "Name": "/app", "Image": "'$(cat run)'",
                    "Created": "'$(cat made 2>/dev/null)'",
                    "Config": {"Labels": {"com.docker.compose.project": "app",
                                          "com.docker.compose.config-hash": "first"}},
                    "State": {"Status": "'$(cat state)'", "StartedAt": "'$(cat run)'"}}]';;
"compose up --no-start"*) cp state created;;
"compose up --help") echo '  --pull string';;
"compose --dry-run"*) cat plan >&2;;
start* | "compose up"*) echo $$ >run; echo running >state; echo "$*" >started;;
update*) [ ! -e no-update ] || exit 1; echo "$*" >>updates;;
"compose config --hash"*) cat hashes;;
"image inspect --format={{.Id}}"*) cat run;;
events*--until*) echo die;;
events*changed*) [ ! -e event ] || { rm event; echo $$ >told; echo changed; exec sleep infinity; }
                 [ -e no-events ] || { echo $$ >listener; exec sleep infinity; }
                 echo no events >&2; exit 1;;
stop* | "compose stop") echo exited >state;;
"compose config"*) cat config 2>/dev/null ||
                   echo '{"name": "app", "services": {"app": {"image": "web"}}}';;
info*) echo "$PWD/data";;
image* | network*) [ ! -e no-$1 -a ! -e "no-$5" ] || { echo No such $1 >&2; exit 1; }
                   cat $1 2>/dev/null || :;;
esac
)sh";

}  // namespace hb::lab
