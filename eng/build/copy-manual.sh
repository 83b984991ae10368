#!/bin/bash
# Copies the manual into the folder of a package, with a README that lists its pages. A link to a file that only the repository has
# becomes text.
#   eng/build/copy-manual.sh FOLDER
set -eu -o pipefail
[ $# = 1 ] || { echo "usage: eng/build/copy-manual.sh FOLDER" >&2; exit 2; }
folder=$(realpath "$1")
cd "$(dirname "$0")/../.."

cp -r docs packaging/monitoring CHANGELOG.md LICENSE SECURITY.md "$folder"
{
    cat packaging/README.head
    # The groups of the front page, whose links are relative to docs/.
    sed -n '/^## /,$p' docs/README.md | sed -E 's|\]\(|](docs/|g; s|\(docs/\.\./|(|g'
    echo
    tail -n 1 README.md # The licence.
} >"$folder/README.md"

cd "$folder"
grep --recursive --include '*.md' --only-matching --perl-regexp '\]\(\K(?![a-z]+:|#)[^)\s]+' . | sort -u |
    while IFS=: read -r page link; do
        path=$(realpath --canonicalize-missing --relative-to . "${page%/*}/${link%%#*}")
        case "$path" in
        packaging/monitoring*) sed -i "s|]($link)|](${link/packaging\//})|g" "$page" ;;
        *)
            # The repository's README is another page than this one.
            if [ ! -e "$path" ] || [ "$path" = README.md ]; then
                sed -i --null-data -E "s|!?\[([^][]*)\]\($link\)|\1 (\`$path\` in the repository)|g" "$page"
            fi
            ;;
        esac
    done
