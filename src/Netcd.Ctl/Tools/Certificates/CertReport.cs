using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Certificates;

/// <summary>Prints each folder that was written, and where it goes. As JSON, a folder is one line.</summary>
internal sealed class CertReport(Invocation call)
{
    /// <summary>Quotes a word that a shell would split or expand.</summary>
    public static string ShellWord(string word) =>
        word.All(letter => char.IsAsciiLetterOrDigit(letter) || "%+,-./:@_".Contains(letter)) ? word
        : OperatingSystem.IsWindows() ? $"\"{word}\""
        : $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    public static string DirectoryFlag(Invocation call) => call.Flags.IsGiven("dir") ? $" --dir {ShellWord(call.Flags.Text("dir"))}" : "";

    /// <summary>Prints notes to standard error, and one more if a CA ends before the time that was asked for.</summary>
    public void Notes(IEnumerable<string> notes, DateTimeOffset end, IReadOnlyList<SigningCa> cas)
    {
        var caEnd = cas.Min(ca => ca.End);
        string[] early = end - caEnd > TimeSpan.FromMinutes(1)
            ? [$"A CA expires on {caEnd:yyyy-MM-dd}, and its certificates with it. Rotate it before then."]
            : [];
        foreach (var note in notes.Concat(early))
        {
            call.Console.Errors.WriteLine($"Note: {note}");
        }

        call.Console.Errors.Flush();
    }

    public void Cas(CertFolder folder) =>
        Print(folder, "ca", name: "", "keep it safe, and off all members and clients: its keys can add both", details: []);

    public void Member(CertFolder folder, PlannedMember member)
    {
        var isInPlace = Path.GetFullPath(folder.Path) == member.InstallPath;
        Print(
            folder, "member", member.Name,
            isInPlace
                ? $"stays on this machine, for member {member.Name}"
                : $"copy it to {member.PeerUrls[0].Host.Text} alone, as {member.InstallPath}, owned by the user that runs netcd",
            [
                ("start", $"netcd --config-file {ShellWord(isInPlace
                    ? Path.Combine(folder.Path, MemberSettingsFile.Name)
                    : member.PathOf(MemberSettingsFile.Name))}"),
                ("serves", string.Join(',', member.ClientUrls)),
                ("data", member.DataPath),
            ]);
    }

    public void Client(CertFolder folder, string name)
    {
        string PathOf(string file) => ShellWord(Path.Combine(folder.Path, file));
        var kind = CertKind.Client;
        Print(
            folder, "client", name, $"give it to {name} alone. With authentication on, it is the user of that name",
            [
                ("flags", $"--cacert {PathOf(kind.Issuer.File)} --cert {PathOf(kind.File)} --key {PathOf(kind.KeyFile)}"),
                ("browser", $"trust {kind.Issuer.File}, and import {CertFolder.BrowserFile} with {CertFolder.BrowserPasswordFile}"),
            ]);
    }

    public void Renewed(CertFolder folder, string kind, string name) =>
        Print(folder, kind, name, $"renewed for {kind} {name}", details: []);

    public void Advice(string text)
    {
        if (!call.WantsJson)
        {
            call.Console.Output.WriteLine(text);
        }
    }

    private void Print(CertFolder folder, string kind, string name, string destination, (string Label, string Text)[] details)
    {
        var output = call.Console.Output;
        var files = folder.Files.Select(file => file.Name).ToArray();
        if (call.WantsJson)
        {
            JsonLine.Print(output, json =>
            {
                json.WriteString("kind", kind);
                json.WriteString("name", name);
                json.WriteString("folder", folder.Path);
                json.WriteTexts("files", files);
                json.WriteString("expires", folder.End.UtcDateTime);
                foreach (var (label, text) in details)
                {
                    json.WriteString(label, text);
                }
            });
            return;
        }

        output.WriteLine($"{folder.Path}: {destination}");
        foreach (var (label, text) in details.Prepend(("expires", $"{folder.End:yyyy-MM-dd}")).Prepend(("files", string.Join(' ', files))))
        {
            output.WriteLine($"  {label,-8} {text}");
        }
    }
}
