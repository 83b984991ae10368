#!/bin/sh
# Runs the client packages in a program outside the checkout: trimmed, and as native AOT.
# In a third run, the program also hosts an embedded member, and the clients use that.
#   eng/checks/client-runtimes/run.sh SERVER        (the path of netcd)
# Any trimming or AOT warning is an error. Needs gcc and openssl; NuGet supplies the runtimes. Uses the ports 21581 to 21584.
set -eu
[ $# = 1 ] || { echo "usage: eng/checks/client-runtimes/run.sh SERVER" >&2; exit 2; }
server=$(realpath "$1")
cd "$(dirname "$0")/../../.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

work=$(mktemp -d)
member=
trap '[ -z "$member" ] || { kill "$member"; wait "$member" 2>/dev/null; } || true; rm -rf "$work"' EXIT
trap 'exit 1' INT TERM

# The work folder also holds the package cache for netcd's packages, so no earlier build can stand in for them.
for library in Netcd.Client Netcd.Client.V3 Netcd.Extensions.Client Netcd.Extensions.Configuration Netcd.Embedded; do
    dotnet pack "src/$library" --configuration Release --output "$work/packages" --verbosity quiet
done
version=$(sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' Directory.Build.props)
mkdir "$work/app"
cp eng/checks/client-runtimes/*.cs "$work/app"
cat >"$work/app/app.csproj" <<PROJECT
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net11.0</TargetFramework>
    <Nullable>enable</Nullable>
    <ImplicitUsings>enable</ImplicitUsings>
    <InvariantGlobalization>true</InvariantGlobalization>
    <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
    <TrimmerSingleWarn>false</TrimmerSingleWarn>
    <RestoreAdditionalProjectSources>$work/packages</RestoreAdditionalProjectSources>
    <RestorePackagesPath>$work/cache</RestorePackagesPath>
  </PropertyGroup>
  <ItemGroup>
    <PackageReference Include="Netcd.Client" Version="$version" />
    <PackageReference Include="Netcd.Client.V3" Version="$version" />
    <PackageReference Include="Netcd.Extensions.Client" Version="$version" />
    <PackageReference Include="Netcd.Extensions.Configuration" Version="$version" />
    <PackageReference Include="Microsoft.Extensions.Hosting" Version="11.0.1" />
    <!-- Analyze all of each library, not only what the program calls. -->
    <TrimmerRootAssembly Include="Netcd.Client;Netcd.Client.V3;Netcd.Extensions.Client;Netcd.Extensions.Configuration" />
  </ItemGroup>
  <PropertyGroup Condition="'\$(Embedded)' == 'true'">
    <DefineConstants>EMBEDDED</DefineConstants>
  </PropertyGroup>
  <ItemGroup Condition="'\$(Embedded)' == 'true'">
    <FrameworkReference Include="Microsoft.AspNetCore.App" />
    <PackageReference Remove="Microsoft.Extensions.Hosting" />
    <PackageReference Include="Netcd.Embedded" Version="$version" />
  </ItemGroup>
</Project>
PROJECT

# One self-signed certificate serves as CA, member and client.
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=test -addext subjectAltName=IP:127.0.0.1 \
    -keyout "$work/key.pem" -out "$work/cert.pem" 2>/dev/null
url=https://127.0.0.1:21581
"$server" --data-dir "$work/data" --enable-v2 --listen-client-urls $url --advertise-client-urls $url \
    --listen-peer-urls http://127.0.0.1:21582 --cert-file "$work/cert.pem" --key-file "$work/key.pem" \
    --client-cert-auth --trusted-ca-file "$work/cert.pem" --log-level error &
member=$!

check() { # property that selects the kind of program, expected output, [client URL]
    rm -rf "$work/out" "$work/app/obj" "$work/app/bin"
    dotnet publish "$work/app" --use-current-runtime --self-contained --output "$work/out" --verbosity quiet "-p:$1=true"
    "$work/out/app" "${3:-$url}" "$work/cert.pem" "$work/cert.pem" "$work/key.pem" | grep "$2"
}

check PublishTrimmed '^ok: .*, JIT$'
check PublishAot '^ok: .*, native$'
check Embedded '^ok: .*, JIT$' https://127.0.0.1:21583
