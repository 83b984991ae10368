#!/bin/sh
# Makes a built netcd or netcdctl stand for an etcd release, by changing five bytes of the file (decision 81).
#   eng/build/stamp.sh 3.5|3.6|3.7[.PATCH] FILE      FILE is a native program, or the Netcd.Server.dll beside another one
set -eu
case "$#:${1:-}" in
2:3.[567] | 2:3.[567].[0-9] | 2:3.[567].[1-9][0-9] | 2:3.[567].[1-9][0-9][0-9]) ;;
*) echo "usage: eng/build/stamp.sh 3.5|3.6|3.7[.PATCH] FILE" >&2; exit 2 ;;
esac

text="netcd's release stamp: etcd 3."
offset=$(LC_ALL=C grep --text --byte-offset --only-matching --fixed-strings "$text" "$2" | cut -d : -f 1)
case "$offset" in
'' | *[!0-9]*) echo "stamp: $2 must have one release stamp, and has none or several" >&2; exit 1 ;;
esac
printf %.5s "${1#3.}----" | dd "of=$2" bs=1 "seek=$((offset + ${#text}))" conv=notrunc status=none
