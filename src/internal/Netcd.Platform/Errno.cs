namespace Netcd.Platform;

/// <summary>The errors that netcd distinguishes, with Linux's numbers. <see cref="SystemFiles.ErrnoOf"/> translates others.</summary>
public enum Errno
{
    None = 0,
    NotPermitted = 1,
    NoEntry = 2,
    Interrupted = 4,
    InputOutput = 5,
    NoDevice = 6,
    BadDescriptor = 9,
    WouldBlock = 11,
    AccessDenied = 13,
    NotADirectory = 20,
    IsADirectory = 21,
    InvalidArgument = 22,
    FileTableOverflow = 23,
    TooManyOpenFiles = 24,
    NotATerminal = 25,
    NoSpace = 28,
    ReadOnlyFileSystem = 30,
    BrokenPipe = 32,
    NoSystemCall = 38,
    NotSupported = 95,
    QuotaExceeded = 122,
    Other = -1,
}
