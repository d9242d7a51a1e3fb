namespace Egregore.Kernels.Tests.Physics;

/// <summary>
/// A fact that relinks the kernel. It is skipped if the packages of modules/Helpers/kernels/physics are not installed.
/// </summary>
public sealed class PhysicsSourcesFactAttribute : FactAttribute
{
    public PhysicsSourcesFactAttribute()
    {
        if (!Directory.Exists(Path.Combine(PhysicsRun.Folder, "node_modules")))
            Skip = "packages are missing: run npm ci in modules/Helpers/kernels/physics";
    }
}
