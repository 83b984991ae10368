using System.Runtime.InteropServices;

namespace Netcd.Platform.Windows;

/// <summary>The functions of advapi32.dll for services and the event log.</summary>
internal static unsafe partial class Advapi32
{
    private const string Library = "advapi32.dll";

    [LibraryImport(Library, EntryPoint = "StartServiceCtrlDispatcherW", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    public static partial bool StartServiceDispatcher(ServiceTableEntry* table);

    [LibraryImport(Library, EntryPoint = "RegisterServiceCtrlHandlerExW")]
    public static partial nint RegisterServiceHandler(char* name, delegate* unmanaged<uint, uint, nint, nint, uint> handler, nint context);

    [LibraryImport(Library)]
    [return: MarshalAs(UnmanagedType.Bool)]
    public static partial bool SetServiceStatus(nint service, in ServiceStatus status);

    [LibraryImport(Library, EntryPoint = "RegisterEventSourceW", StringMarshalling = StringMarshalling.Utf16)]
    public static partial nint RegisterEventSource(string? server, string source);

    [LibraryImport(Library, EntryPoint = "ReportEventW", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    public static partial bool ReportEvent(
        nint log, ushort type, ushort category, uint eventId, nint user, ushort stringCount, uint dataBytes, char** strings, nint data);

    /// <summary>SERVICE_TABLE_ENTRYW.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct ServiceTableEntry
    {
        public char* Name;
        public delegate* unmanaged<uint, char**, void> Main;
    }

    /// <summary>SERVICE_STATUS.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct ServiceStatus
    {
        public uint Type;
        public uint State;
        public uint ControlsAccepted;
        public uint Win32ExitCode;
        public int ServiceExitCode;
        public uint CheckPoint;
        public uint WaitHintMs;
    }
}
