#!/bin/bash
# Keeps what is slow to build outside the clone, in ${XDG_CACHE_HOME:-~/.cache}/netcd/KIND/KEY. Delete that folder at any time.
#   eng/tools/cache.sh get KIND KEY FOLDER            replaces FOLDER by a copy of the entry; exits with 1 if there is none
#   eng/tools/cache.sh put KIND KEY FOLDER COUNT      copies FOLDER into the entry, and trims
#   eng/tools/cache.sh trim KIND COUNT                keeps the COUNT entries that were used last
set -eu -o pipefail
cache=${XDG_CACHE_HOME:-$HOME/.cache}/netcd/${2:?usage: eng/tools/cache.sh get|put|trim KIND ...}
(umask 077 && mkdir -p "$cache")
exec 9>"$cache.lock"
flock 9

# A folder gets its name by a rename, so an interrupted copy leaves nothing that looks complete.
copy() { # from, to
    rm -rf "$2.new"
    mkdir -p "$(dirname "$2")"
    cp -a "$1" "$2.new"
    sync --file-system "$2.new"
    remove "$2"
    mv "$2.new" "$2"
}

remove() { # folder
    rm -rf "$1.new.old"
    [ ! -e "$1" ] || mv "$1" "$1.new.old"
    rm -rf "$1.new.old"
}

trim() { # count
    find "$cache" -mindepth 1 -maxdepth 1 -type d -printf '%T@ %p\n' | sort -rn | tail -n "+$(($1 + 1))" | while read -r _ entry; do
        remove "$entry"
    done
}

case "$1 $#" in
"get 4")
    [ -d "$cache/$3" ]
    touch "$cache/$3"
    copy "$cache/$3" "$4"
    ;;
"put 5")
    copy "$4" "$cache/$3"
    touch "$cache/$3"
    trim "$5"
    ;;
"trim 3") trim "$3" ;;
*)
    echo "cache: wrong arguments; see the first lines of $0" >&2
    exit 2
    ;;
esac
