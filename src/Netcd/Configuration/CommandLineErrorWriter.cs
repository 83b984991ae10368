using Microsoft.Extensions.Logging;
using Netcd.Flags;
using Netcd.Logging;

namespace Netcd.Configuration;

/// <summary>Writes the errors of an invalid command line to stderr, one line each and nothing else.</summary>
internal static class CommandLineErrorWriter
{
    private static readonly string Package = PackageName.Of(typeof(CommandLineErrorWriter).FullName ?? "");

    /// <summary>Writes the warnings and errors that a server with these settings would log at startup.</summary>
    public static void WriteWarnings(IEnumerable<StartupNote> notes, TextWriter stderr, TimeProvider time)
    {
        foreach (var note in notes.Where(note => note.Level >= LogLevel.Warning))
        {
            var level = note.Level == LogLevel.Error ? EtcdLevel.Error : EtcdLevel.Warning;
            stderr.Write(LogLine.Format(time.GetLocalNow(), level, Package, note.Text));
        }
    }

    public static void Write(CommandLine.Invalid refused, TextWriter stderr, TimeProvider time)
    {
        foreach (var problem in refused.Problems)
        {
            stderr.Write(LogLine.Format(
                time.GetLocalNow(), EtcdLevel.Error, Package,
                $"error verifying flags, {problem}. See 'netcd --help'."));
        }

        foreach (var error in refused.Syntax)
        {
            stderr.Write(error + "\n");
        }
    }
}
