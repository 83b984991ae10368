"""Prints what the files of a release contain of other people's software, as CycloneDX 1.5: bill-of-materials.py VERSION FOLDER"""

import io
import json
import re
import subprocess
import sys
import tarfile
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import quote, unquote

REPOSITORY = Path(__file__).resolve().parents[2]
PROGRAMS = ("Netcd", "Netcd.Ctl")
VENDORED = REPOSITORY / "src/internal/Netcd.Console/Web/vendor"


def find_nuget() -> Iterator[str]:
    """The packages whose code the programs and the libraries load. Build tools and analyzers have no such files."""
    for project in sorted((REPOSITORY / "src").iterdir()):
        if project.name in PROGRAMS or (project / "PACKAGE.md").exists():
            for target in json.loads((project / "obj/project.assets.json").read_text())["targets"].values():
                for name, library in target.items():
                    if library["type"] == "package" and any(file.endswith(".dll") for file in library.get("runtime", {})):
                        yield "pkg:nuget/" + name.replace("/", "@")


def find_runtime() -> Iterator[str]:
    """The runtime that is linked into the native files, and lies beside the others."""
    version = subprocess.run(
        ["dotnet", "msbuild", str(REPOSITORY / "src/Netcd"), "-getProperty:ShippedRuntimeVersion"],
        capture_output=True, text=True, check=True).stdout.strip()
    yield from (f"pkg:nuget/{name}@{version}" for name in ("Microsoft.NETCore.App", "Microsoft.AspNetCore.App"))


def find_npm() -> Iterator[str]:
    for file in sorted(VENDORED.glob("*.*js")):
        if not (banner := re.search(r"/\*! ([\w-]+) (\d+\.\d+\.\d+)", file.read_text())):
            raise SystemExit(f"{file} does not name its version in a comment like /*! NAME 1.2.3")
        yield f"pkg:npm/{banner[1]}@{banner[2]}"


def find_debian(image: Path) -> Iterator[str]:
    with tarfile.open(image) as archive:
        base = json.loads(read(archive, "manifest.json"))[0]["Layers"][0]
        with tarfile.open(fileobj=io.BytesIO(read(archive, base))) as layer:
            for name in layer.getnames():
                if "/status.d/" in name:
                    fields = dict(re.findall(r"^(\w+): (.*)", read(layer, name).decode(), re.M))
                    yield f"pkg:deb/debian/{fields['Package']}@{quote(fields['Version'])}?arch={fields['Architecture']}"


def read(archive: tarfile.TarFile, name: str) -> bytes:
    if (file := archive.extractfile(name)) is None:
        raise SystemExit(f"{name} is no file in {archive.name!r}")
    return file.read()


def describe(purl: str) -> dict[str, str]:
    name, _, version = purl.partition("?")[0].rpartition("/")[2].partition("@")
    return {"type": "library", "bom-ref": purl, "name": name, "version": unquote(version), "purl": purl}


def main(version: str, folder: Path) -> None:
    purls = {*find_nuget(), *find_runtime(), *find_npm()}.union(*map(find_debian, folder.glob("*-image-*.tar")))
    product = {"type": "application", "name": "netcd", "version": version, "licenses": [{"license": {"id": "Apache-2.0"}}]}
    bill = {"bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1, "metadata": {"component": product}}
    print(json.dumps(bill | {"components": [describe(purl) for purl in sorted(purls)]}, indent=2))


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]))
