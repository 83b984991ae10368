namespace Netcd.SharedSource.Clients;

/// <summary>A file that has been read once, and is read again unless it is a pipe.</summary>
internal sealed class PemFile(string path, string firstText, bool isPipe)
{
    public string Path => path;

    public string FirstText => firstText;

    public static PemFile Open(string path)
    {
        using var reader = File.OpenText(path);
        return new PemFile(System.IO.Path.GetFullPath(path), reader.ReadToEnd(), isPipe: !reader.BaseStream.CanSeek);
    }

    public string ReadText() => isPipe ? firstText : File.ReadAllText(path);
}
