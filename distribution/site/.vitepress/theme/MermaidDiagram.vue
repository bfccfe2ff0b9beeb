<script>
// Mermaid is large, so only a page with a diagram loads it.
import script from '@mermaid-js/tiny/dist/mermaid.tiny.js?url';

let loading;
let drawn = 0;

function loadMermaid() {
  return (loading ??= new Promise((onload, onerror) =>
    document.head.append(
      Object.assign(document.createElement('script'), { src: script, onload, onerror }),
    ),
  ));
}
</script>

<script setup>
import { useData } from 'vitepress';
import { onMounted, ref, watch } from 'vue';

const props = defineProps({ source: String });
const text = decodeURIComponent(props.source);
const svg = ref();
const { isDark } = useData();

async function draw() {
  await loadMermaid();
  window.mermaid.initialize({
    startOnLoad: false,
    theme: isDark.value ? 'dark' : 'neutral',
    flowchart: { nodeSpacing: 20, rankSpacing: 30, padding: 8 },
  });
  svg.value = (await window.mermaid.render(`diagram-${drawn++}`, text)).svg;
}

onMounted(() => watch(isDark, draw, { immediate: true }));
</script>

<template>
  <div v-if="svg" class="diagram" v-html="svg" />
  <pre v-else class="diagram">{{ text }}</pre>
</template>
