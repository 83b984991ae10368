#!/bin/bash
# Lints Go, JavaScript, shell and Python files, and type-checks those outside tests/.
#   eng/lint.sh [FOLDER]      checks this repository, or a folder with the same layout
# Skips vendor/ folders and the files in eng/tools/lint/exempt.txt. eng/install-test-tools.sh installs the Debian tools.
set -eu -o pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
config=$root/eng/tools/lint
cd "${1:-$root}"

for tool in shellcheck flake8 mypy node npm go gofmt; do
    command -v "$tool" >/dev/null || { echo "lint: $tool is missing; run eng/install-test-tools.sh as root" >&2; exit 1; }
done
if [ "$config/package-lock.json" -nt "$config/node_modules/.package-lock.json" ]; then
    npm ci --prefix "$config" --ignore-scripts --no-audit --no-fund --loglevel error
fi

# Uses no git, because a source archive has no history. Files without an extension may be scripts.
list_candidates() {
    find . -type d \( -name .git -o -name artifacts -o -name bin -o -name obj -o -name node_modules -o -name vendor \) -prune -o \
        -type f \( -regex '.*\.\(sh\|bash\|py\|js\|mjs\|cjs\|go\)' -o ! -name '*.*' \) -printf '%P\n' |
        grep -vxFf "$config/exempt.txt" | sort
}

language_of() {
    case "$1" in
    *.sh | *.bash) echo shell ;;
    *.py) echo python ;;
    *.go) echo go ;;
    *.js | *.mjs | *.cjs) echo javascript ;;
    *) head -c 100 "$1" | sed -nE '1s/^#!.*[\/ ](ba|da)?sh( .*)?$/shell/p; 1s/^#!.*python.*/python/p' ;;
    esac
}

# tsc also reports errors in imported files. Drops those of skipped files, with their indented detail lines.
check_javascript_types() {
    local report
    report=$("$config/node_modules/.bin/tsc" --noEmit --allowJs --checkJs --strict --skipLibCheck --pretty false \
        --target es2022 --module preserve "$@" 2>&1) && return
    awk -F '(' 'NR == FNR { exempt[$0]; next }
        !/^ / { skip = $1 in exempt || $1 ~ /\/vendor\// }
        !skip { print; failed = 1 }
        END { exit failed }' "$config/exempt.txt" - <<<"$report"
}

check_go_format() { # folder
    ! gofmt -l "$1" | grep .
}

# Uses Debian's libraries, as eng/checks/load-search/run.sh does.
vet_go() { # folder
    # Only the benchmark that needs etcd's client installs its many packages.
    [ -d /usr/share/gocode/src/go.etcd.io/etcd ] || ! grep -q '"go.etcd.io/etcd/' "$1"/*.go || return 0
    (cd "$1" && GO111MODULE=off GOPATH=/usr/share/gocode GOCACHE=$root/artifacts/go-cache CGO_ENABLED=0 /usr/bin/go vet)
}

failed=()
check() { # name, command
    "${@:2}" || failed+=("$1")
}

shell=() python=() javascript=() typed_javascript=()
declare -A typed_python # The files of each folder, a line each.
declare -A go_folders
while IFS= read -r file; do
    case "$(language_of "$file")" in
    go) go_folders[$(dirname "$file")]=1 ;;
    shell) shell+=("$file") ;;
    python)
        python+=("$file")
        [[ $file == tests/* ]] || typed_python[$(dirname "$file")]+=$file$'\n'
        ;;
    javascript)
        javascript+=("$file")
        [[ $file == tests/* ]] || typed_javascript+=("$file")
        ;;
    esac
done < <(list_candidates)

[ ${#shell[@]} = 0 ] || check shellcheck shellcheck --exclude SC1091 "${shell[@]}" # SC1091: a sourced file is not followed.
[ ${#python[@]} = 0 ] || check flake8 flake8 --max-line-length 140 "${python[@]}"
for folder in "${!typed_python[@]}"; do # Scripts in different folders may share a module name.
    mapfile -t files <<<"${typed_python[$folder]%$'\n'}"
    check mypy mypy --strict --follow-imports silent --no-error-summary --cache-dir "$root/artifacts/mypy" "${files[@]}"
done
[ ${#javascript[@]} = 0 ] ||
    check eslint "$config/node_modules/.bin/eslint" --config "$config/eslint.config.mjs" --max-warnings 0 "${javascript[@]}"
[ ${#typed_javascript[@]} = 0 ] || check tsc check_javascript_types "${typed_javascript[@]}"
for folder in "${!go_folders[@]}"; do
    check gofmt check_go_format "$folder"
    check vet vet_go "$folder"
done

if [ ${#failed[@]} != 0 ]; then
    echo "lint: failed: ${failed[*]}"
    exit 1
fi
echo "lint: passed: ${#shell[@]} shell, ${#python[@]} Python, ${#javascript[@]} JavaScript"
