namespace Netcd.Ctl.Tools.Migration;

/// <summary>Another client has written to the prefix of a migration, so going on could destroy its data.</summary>
internal sealed class MigrationConflictException(string message) : Exception(message);
