using Netcd.Disk.Files;
using Netcd.TestKit.Processes;

namespace Netcd.Disk.Tests;

public sealed class WitnessMarkerTests
{
    [Fact]
    public void The_directory_stays_empty_for_etcdutl_if_its_file_system_has_labels()
    {
        using var folder = new TemporaryDirectory();
        var files = new PhysicalFileSystem();
        var hasLabels = files.TrySetLabel(folder.Path, "trial") && files.TrySetLabel(folder.Path, "");
        var markers = new WitnessMarkers(files, folder.Path);

        markers.Add(new(1), new(2));
        markers.Add(new(1), new(3));

        Assert.Equal(hasLabels ? 0 : 2, files.List(folder.Path).Count);
        Assert.True(markers.Contains(new(1), new(2)) && markers.Contains(new(1), new(3)));
        Assert.False(markers.Contains(new(9), new(2)));
        markers.Clear();
        Assert.False(markers.Contains(new(1), new(2)));
    }
}
