using System.IO;
using UnityEditor.Build;
using UnityEditor.Build.Reporting;
using UnityEditor.UnityLinker;

namespace Egregore.Unity
{
    /// <summary>Passes the package's link.xml to Unity's linker, which looks for such files only in Assets.</summary>
    internal sealed class LinkerSettings : IUnityLinkerProcessor
    {
        public int callbackOrder => 0;

        public string GenerateAdditionalLinkXmlFile(BuildReport report, UnityLinkerBuildPipelineData data) =>
            Path.GetFullPath("Packages/org.egregore.client/link.xml");
    }
}
