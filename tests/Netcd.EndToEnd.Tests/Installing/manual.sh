# For scripts that do what the manual tells operators to do on their machines: its blocks of "sh server".

follow() { # page, heading
    sed -n "/^## $2\$/,/^## /p" "${repository:-/repository}/docs/$1" | sed -n '/^ *```sh server$/,/^ *```$/{/```/!p}' >commands
    [ -s commands ] || { echo "$1 has no commands below '$2'"; exit 1; }
    echo "== $1, $2"
    local start=$PWD
    set -x
    . ./commands
    { set +x; } 2>/dev/null
    expect "$start" "$PWD" # The next section is pasted into the same shell.
}

expect() { # what is expected, and what there is
    [ "$1" = "$2" ] || { echo "expected '$1', not '$2'"; exit 1; }
}

value() { # of the key that these scripts store
    curl --silent --show-error --retry 30 --retry-delay 1 --retry-connrefused http://127.0.0.1:2379/v2/keys/message |
        sed 's/.*"value":"\([^"]*\)".*/\1/'
}

eng/package.sh() { :; } # That was before these tests.
