#!/bin/bash
# Builds the manual as a site in artifacts/docs/site, with a sidebar, search, and the API reference of the .NET packages.
#   eng/docs.sh
# Fails if a link or an anchor is dead. Needs Python 3, and installs DocFX from NuGet into artifacts/.
set -eu -o pipefail
[ $# = 0 ] || { echo "usage: eng/docs.sh" >&2; exit 2; }
cd "$(dirname "$0")/.."

version=2.81.0
docfx=artifacts/docfx-$version/docfx
work=artifacts/docs

[ -x "$docfx" ] || dotnet tool install docfx --version "$version" --tool-path "${docfx%/*}"

rm -rf "$work"
mkdir -p "$work/source" "$work/packages"
eng/build/copy-manual.sh "$work/source"
cp -r eng/build/docs/docfx.json eng/build/docs/template packaging/nuget/icon.png "$work/source"

# copy-manual.sh has turned each link that leaves the manual into text, so DocFX cannot check those.
grep --recursive --no-filename --only-matching --perl-regexp '\(\x60\K[^\x60]+(?=\x60 in the repository\))' "$work/source" | sort -u |
    while read -r path; do
        [ -e "$path" ] || { echo "docs: dead link to $path" >&2; exit 1; }
    done

# DocFX reads the API from each package's assembly, and its comments from the XML file beside it.
for page in src/*/PACKAGE.md; do
    project=${page%/*}
    dotnet build "$project" --framework net11.0 --output "$work/references" --verbosity quiet \
        -p:RunAnalyzers=false -p:CopyLocalLockFileAssemblies=true
    cp "$work/references/${project#src/}".{dll,xml} "$work/packages"
done

eng/build/docs/navigation.py "$work/source"
"$docfx" metadata "$work/source/docfx.json" --logLevel warning
"$docfx" build "$work/source/docfx.json" --logLevel warning --warningsAsErrors
eng/build/docs/check_links.py "$work/site"
echo "To read the site, run: python3 -m http.server --bind 127.0.0.1 --directory $work/site"
