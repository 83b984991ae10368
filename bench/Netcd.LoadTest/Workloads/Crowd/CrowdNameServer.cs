using System.Net;
using System.Net.Sockets;

namespace Netcd.LoadTest.Workloads.Crowd;

/// <summary>The only name server of this process's namespaces. Every name has the address 127.0.0.1, and no other record.</summary>
internal sealed class CrowdNameServer
{
    private const int HeaderBytes = 12;

    private volatile bool _isSilent;

    /// <param name="folder">Gets the files that replace the resolver's.</param>
    /// <param name="outerNamespaces">The <see cref="Namespaces"/> of the process that started this one.</param>
    public CrowdNameServer(string folder, string outerNamespaces)
    {
        if (outerNamespaces.Split(',') is not [_, _] outer || Namespaces.Split(',').Intersect(outer).Any())
        {
            throw new InvalidOperationException("The crowd needs a mount and a network namespace of its own.");
        }

        ChildProcess.Succeed("ip", "link", "set", "lo", "up");
        (string, string)[] files =
            [("hosts", "127.0.0.1 localhost\n"), ("resolv.conf", "nameserver 127.0.0.53\n"), ("nsswitch.conf", "hosts: files dns\n")];
        foreach (var (name, text) in files)
        {
            File.WriteAllText($"{folder}/{name}", text);
            ChildProcess.Succeed("mount", "--bind", $"{folder}/{name}", $"/etc/{name}");
        }

        var port = new UdpClient(new IPEndPoint(IPAddress.Parse("127.0.0.53"), port: 53));
        new Thread(() => Serve(port)) { IsBackground = true }.Start();
    }

    /// <summary>Names the mount and the network namespace of this process.</summary>
    public static string Namespaces => $"{new FileInfo("/proc/self/ns/mnt").LinkTarget},{new FileInfo("/proc/self/ns/net").LinkTarget}";

    public bool IsSilent { get => _isSilent; set => _isSilent = value; }

    private void Serve(UdpClient port)
    {
        while (true)
        {
            IPEndPoint? sender = null;
            var query = port.Receive(ref sender);
            var end = Array.IndexOf(query, (byte)0, HeaderBytes) + 5; // Of the question: name, type and class (RFC 1035 §4.1).
            byte[] record = query[end - 3] == 1 ? [0xc0, HeaderBytes, 0, 1, 0, 1, 0, 0, 0, 5, 0, 4, 127, 0, 0, 1] : [];
            byte[] header = [query[0], query[1], 0x85, 0x80, 0, 1, 0, (byte)Math.Sign(record.Length), 0, 0, 0, 0];
            if (!_isSilent)
            {
                port.Send([.. header, .. query[HeaderBytes..end], .. record], sender);
            }
        }
    }
}
