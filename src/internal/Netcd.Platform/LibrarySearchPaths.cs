using System.Runtime.InteropServices;

// Load only the system's libraries, never one of the same name beside the program.
[assembly: DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
