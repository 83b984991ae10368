namespace Netcd.Logging;

/// <summary>The format of log lines.</summary>
internal enum LogFormat
{
    /// <summary>The plain text of etcd 2.3 and 3.4.</summary>
    Capnslog,

    /// <summary>The messages and fields of etcd's structured log, as JSON.</summary>
    Json,

    /// <summary>The same messages and fields, in columns separated by tabs.</summary>
    Console,
}
